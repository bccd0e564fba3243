// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.group.LockWorld.Consumer;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Test;

/// How long a lock outlasts its owner, and that a running owner keeps it. All times are virtual.
final class LockExpiryTest {
    private final LockWorld world = new LockWorld();
    private final Consumer owner = world.join("owner", world.follower(0));

    private long lock() {
        assertThat(owner.lock()).isTrue();
        return world.nodes.world.nanos();
    }

    private long lockAndCrash() {
        long renewed = lock();
        owner.line.hangUp();
        return renewed;
    }

    @Test
    void a_crashed_owner_keeps_its_lock_for_35_seconds() {
        assertThat(world.secondsUntilTaken(lockAndCrash())).isBetween(35L, 36L);
    }

    @Test
    void a_crashed_cpp_owner_keeps_its_lock_for_a_minute_also_under_the_next_leader() {
        owner.language = Language.CPP;
        long renewed = lockAndCrash();
        world.transferTo(world.follower(1));

        assertThat(world.secondsUntilTaken(renewed)).isBetween(60L, 62L);
    }

    @Test
    void a_paused_owner_keeps_its_lock_for_a_minute_and_a_leader_change_does_not_begin_another() {
        long renewed = lock();
        world.passSeconds(27);
        world.transferTo(world.follower(1));

        assertThat(world.secondsUntilTaken(renewed)).isBetween(60L, 63L);
    }

    @Test
    void leader_changes_in_a_row_do_not_extend_a_crashed_owners_time() {
        long renewed = lockAndCrash();
        for (int i = 0; i < 3; i++) {
            world.passSeconds(10);
            world.transferTo(world.follower(i % 2));
        }

        assertThat(world.secondsUntilTaken(renewed)).isBetween(35L, 39L);
    }

    @Test
    void a_restarted_leader_with_a_wrong_clock_continues_the_count() {
        long renewed = lockAndCrash();
        world.passSeconds(15);
        var first = world.nodes.leader();
        first.cutPower();
        world.passSeconds(5);
        first.machine.clock().jumpWall(3_600_000);
        first.start();
        world.passSeconds(5);
        if (!first.leads()) world.transferTo(first);

        assertThat(world.secondsUntilTaken(renewed)).isBetween(35L, 40L);
    }

    @Test
    void the_next_leader_knows_of_a_renewal_after_an_absence() {
        lockAndCrash();
        world.passSeconds(30);
        assertThat(world.new Consumer("owner", world.follower(0)).lock()).isTrue();
        long renewed = world.nodes.world.nanos();
        world.nodes.leader().cutPower();
        world.passSeconds(5);

        assertThat(world.secondsUntilTaken(renewed)).isGreaterThanOrEqualTo(35);
    }

    /// Its renewals at 20 s and 40 s fail, and the heartbeat is the first that its next node hears of it.
    @Test
    void an_owner_whose_node_dies_has_the_time_to_register_again() {
        lock();
        var next = world.follower(1);
        world.passSeconds(19);
        world.follower(0).kill();
        world.passSeconds(30);
        assertThat(world.isFree()).isFalse();

        world.join("owner", next);
        world.passSeconds(10);
        assertThat(world.isFree()).isFalse();
    }

    @Test
    void a_registered_owner_whose_renewals_all_meet_a_leader_change_keeps_its_lock() {
        lock();
        for (int i = 0; i < 4; i++) {
            world.passSeconds(20);
            assertThat(world.isFree()).isFalse();
            owner.heartbeat();
            world.transferTo(world.follower(i % 2));
        }

        assertThat(owner.lock()).isTrue();
    }

    @Test
    void an_outage_gives_a_disconnected_owner_its_full_time_again() {
        lockAndCrash();
        world.passSeconds(25);
        var first = world.nodes.leader();
        var second = world.follower(0);
        first.kill();
        second.kill();
        world.passSeconds(120);
        first.start();
        second.start();
        long ended = world.nodes.world.nanos();
        world.passSeconds(5);
        world.transferTo(world.follower(1));

        assertThat(world.secondsUntilTaken(ended)).isBetween(35L, 42L);
    }

    @Test
    void a_pause_of_the_only_node_does_not_count_against_an_owner() {
        var single = new LockWorld(ConsumerWorld.single());
        var node = single.nodes.leader();
        assertThat(single.join("owner", node).lock()).isTrue();
        node.machine.pause();
        single.passSeconds(70);
        node.machine.resume();

        assertThat(single.isFree()).isFalse();
    }

    /// A drain of the slave disconnects the owner, whose next heartbeat is up to 30 s away.
    @Test
    void an_owner_that_was_disconnected_renews_its_lock_while_a_master_has_no_slave() {
        var pair = new LockWorld(ConsumerWorld.of(ReplicationMode.SYNC, 2));
        var master = pair.nodes.leader();
        var slave = pair.nodes.node(master == pair.nodes.node(0) ? 1 : 0);
        var before = pair.join("owner", slave);
        assertThat(before.lock()).isTrue();
        before.line.hangUp();
        pair.passSeconds(3);
        slave.kill();
        pair.passSeconds(15);

        assertThat(pair.join("owner", master).lock()).isTrue();
    }

    @Test
    void timely_renewals_and_expired_locks_write_nothing() {
        lock();
        world.passSeconds(5);
        long end = logEnd();
        for (int i = 0; i < 3; i++) {
            lock();
            world.passSeconds(20);
        }
        assertThat(logEnd()).isEqualTo(end);

        owner.line.hangUp();
        world.passSeconds(40);
        long expiredEnd = logEnd();
        world.passSeconds(60);
        assertThat(logEnd()).isEqualTo(expiredEnd).isGreaterThan(end);
    }

    private long logEnd() {
        return world.nodes
                .leader()
                .broker()
                .view()
                .shards()
                .getFirst()
                .replication()
                .safeEnd();
    }

    @Test
    void before_the_upgrade_is_finished_every_lock_lasts_a_minute() {
        var old = new LockWorld(ConsumerWorld.ofOldVersion(ReplicationMode.RAFT, 3));
        var leaving = old.join("owner", old.nodes.leader());
        assertThat(leaving.lock()).isTrue();
        long renewed = old.nodes.world.nanos();
        leaving.unregister();

        assertThat(old.secondsUntilTaken(renewed)).isBetween(60L, 61L);
    }

    @Test
    void a_refused_client_is_told_once_when_the_lock_has_expired() {
        var next = world.join("next", world.follower(1));
        lockAndCrash();
        assertThat(next.lock()).isFalse();
        world.passSeconds(34);
        long before = next.notifications();

        world.passSeconds(3);
        assertThat(next.notifications()).isEqualTo(before + 1);
        world.passSeconds(10);
        assertThat(next.notifications()).isEqualTo(before + 1);
        assertThat(next.lock()).isTrue();
    }
}
