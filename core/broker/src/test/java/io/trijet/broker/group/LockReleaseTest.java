// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.group.LockWorld.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How an owner gives up its lock: by an unlock, which keeps its place among the lock requests, or by unregistering.
final class LockReleaseTest {
    private final LockWorld world = new LockWorld();

    private Consumer owner(boolean isAtLeader) {
        var owner = world.join("owner", isAtLeader ? world.nodes.leader() : world.follower(0));
        assertThat(owner.lock()).isTrue();
        return owner;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_unlock_does_not_overtake_the_renewal_before_it(boolean isAtLeader) {
        var owner = owner(isAtLeader);
        owner.postLock();
        owner.postUnlock();
        world.passSeconds(1);

        assertThat(world.isFree()).isTrue();
    }

    @Test
    void requests_that_wait_for_a_leader_keep_their_order() {
        var owner = owner(false);
        world.nodes.leader().kill();
        world.nodes.world.runFor(10 * MILLI);
        owner.postLock();
        owner.postUnlock();
        world.passSeconds(3);

        assertThat(world.isFree()).isTrue();
    }

    /// The old leader returns the unlock, or stores it without knowing its outcome.
    @Test
    void an_unlock_does_not_fall_behind_the_next_lock_in_a_transfer() {
        var owner = owner(false);
        for (int micros = 0; micros < 10_000; micros += 250) {
            world.nodes
                    .leader()
                    .broker()
                    .transfer(SHARD, world.follower(micros / 250 % 2).machine.id(), _ -> {});
            world.nodes.world.runFor(micros * 1000L);
            owner.postUnlock();
            world.nodes.world.runFor(MILLI);
            int lock = owner.postLock();
            world.passSeconds(1);

            assertThat(owner.isGranted(lock)).isTrue();
            assertThat(world.isFree()).as("%s µs into the transfer", micros).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_renewal_that_meets_a_transfer_is_granted_by_the_next_leader(boolean isAtLeader) {
        var next = world.follower(1);
        var owner = owner(isAtLeader);
        for (int micros = 0; micros < 1000; micros += 50) {
            var first = world.nodes.leader();
            int renewal = owner.postLock();
            world.nodes.world.runFor(micros * 1000L);
            world.transferTo(next);

            assertThat(owner.isGranted(renewal)).isTrue();
            world.passSeconds(1);
            world.transferTo(first);
            world.passSeconds(1);
        }
    }

    @Test
    void an_unlock_that_dies_with_the_leader_is_repeated() {
        var owner = owner(false);
        var leader = world.nodes.leader();
        leader.machine.pause();
        owner.postUnlock();
        world.nodes.world.runFor(10 * MILLI);
        leader.kill();
        world.passSeconds(3);

        assertThat(world.isFree()).isTrue();
    }

    @Test
    void a_refused_client_is_told_of_the_unlock() {
        var owner = owner(false);
        var next = world.join("next", world.follower(1));
        assertThat(next.lock()).isFalse();
        world.passSeconds(1);
        long before = next.notifications();

        owner.postUnlock();
        world.nodes.world.runFor(100 * MILLI);

        assertThat(next.notifications()).isEqualTo(before + 1);
    }

    @Test
    void a_client_that_the_previous_leader_refused_is_told_of_the_unlock() {
        var owner = owner(false);
        var next = world.join("next", world.follower(1));
        assertThat(next.lock()).isFalse();
        world.transferTo(world.follower(0));
        world.passSeconds(1);
        long before = next.notifications();

        owner.postUnlock();
        world.nodes.world.runFor(100 * MILLI);

        assertThat(next.notifications()).isEqualTo(before + 1);
    }

    @Test
    void a_client_that_the_previous_leader_refused_is_told_of_the_expiry() {
        owner(false).line.hangUp();
        var next = world.join("next", world.follower(1));
        assertThat(next.lock()).isFalse();
        world.passSeconds(20);
        world.transferTo(world.follower(0));
        world.passSeconds(10);
        long before = next.notifications();

        world.passSeconds(10);

        assertThat(next.notifications()).isEqualTo(before + 1);
        assertThat(next.lock()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unregistering_releases_the_locks_once_the_client_has_stopped(boolean isAtLeader) {
        owner(isAtLeader).unregister();

        world.nodes.world.runFor(900 * MILLI);
        assertThat(world.isFree()).isFalse();
        world.nodes.world.runFor(200 * MILLI);
        assertThat(world.isFree()).isTrue();
    }

    @Test
    void a_client_may_unregister_where_it_has_sent_no_heartbeat() {
        owner(false).line.hangUp();
        world.new Consumer("owner", world.follower(1)).unregister();
        world.passSeconds(2);

        assertThat(world.isFree()).isTrue();
    }

    @Test
    void a_client_that_restarts_with_the_same_id_keeps_its_lock() {
        owner(false).unregister();
        assertThat(world.join("owner", world.follower(1)).lock()).isTrue();
        world.passSeconds(5);

        assertThat(world.isFree()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_renewal_that_races_with_the_shutdown_is_refused_and_does_not_keep_the_lock(boolean isAtLeader) {
        var owner = owner(isAtLeader);
        owner.unregister();
        world.nodes.world.runFor(300 * MILLI);
        assertThat(owner.lock()).isFalse();
        world.passSeconds(1);

        assertThat(world.isFree()).isTrue();
    }

    @Test
    void a_lock_that_is_granted_at_another_node_after_the_unregistration_stays() {
        owner(false).unregister();
        world.nodes.world.runFor(100 * MILLI);
        assertThat(world.new Consumer("owner", world.follower(1)).lock()).isTrue();
        world.passSeconds(5);

        assertThat(world.isFree()).isFalse();
    }

    @Test
    void another_clients_unregistration_releases_nothing() {
        owner(false).line.hangUp();
        world.join("other", world.follower(1)).unregister();
        world.passSeconds(5);

        assertThat(world.isFree()).isFalse();
    }
}
