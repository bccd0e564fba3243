// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.world.DiskSnapshot;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In `async`, a leader that may lack acknowledged messages records a fork, so that consumers skip nothing.
final class AsyncForksTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_slave_detects_that_its_master_was_rolled_back_and_a_fork_is_recorded(boolean isRolledBack)
            throws IOException {
        var cluster = ReplicatedShard.running(1, ReplicationMode.ASYNC, 2);
        var master = cluster.member(0);
        var copy = DiskSnapshot.of(master.disk());
        cluster.sendSafely(0, 3);
        cluster.awaitInSync(0);
        acknowledgeAloneAndDie(cluster);
        if (isRolledBack) copy.restoreTo(master.disk());
        master.start();
        cluster.awaitInSync(0);

        assertThat(cluster.lost(0)).isEqualTo(isRolledBack ? 4 : 0);
        assertThat(master.replication().forks()).hasSize(isRolledBack ? 1 : 0);
    }

    @Test
    void a_promotion_records_a_fork_if_the_master_was_rolled_back_with_accepted_loss() throws IOException {
        var cluster = ReplicatedShard.running(2, ReplicationMode.ASYNC, 2);
        var master = cluster.member(0);
        var copy = DiskSnapshot.of(master.disk());
        acknowledgeAloneAndDie(cluster);
        copy.restoreTo(master.disk());
        ReplicationFactory.acceptLoss(master.memory());
        master.start();
        cluster.promote(1, false);

        assertThat(cluster.lost(1)).isEqualTo(4);
        assertThat(cluster.member(1).replication().forks()).hasSize(1);
    }

    @Test
    void a_missing_member_may_have_led_while_the_master_was_down() {
        var cluster = ReplicatedShard.running(3, ReplicationMode.ASYNC, 3);
        cluster.member(2).node.kill();
        leadAloneAndDie(cluster);
        cluster.member(0).start();
        cluster.member(2).start();
        cluster.run(SECOND);

        var outcome = cluster.promote(0, false);
        assertThat(cluster.lost(0)).isEqualTo(4);
        assertThat(outcome).isEqualTo(new PromoteOutcome.Promoted(term(cluster, 0), -1, -1));
        assertThat(cluster.member(0).replication().forks()).hasSize(1);
    }

    @Test
    void promoting_a_slave_of_a_live_master_causes_no_fork_although_a_member_is_missing() {
        var cluster = ReplicatedShard.running(4, ReplicationMode.ASYNC, 3);
        cluster.member(2).node.kill();
        cluster.sendSafely(0, 3);
        assertThat(cluster.promote(1, false)).isEqualTo(new PromoteOutcome.Promoted(term(cluster, 1), 0, 0));
    }

    @Test
    void a_returning_master_that_displaces_another_forks_where_their_logs_part() {
        var cluster = ReplicatedShard.running(5, ReplicationMode.ASYNC, 2);
        long shared = cluster.member(0).log().end();
        // Its clock makes the earlier promotion look like the later one.
        cluster.member(1).node.clock().jumpWall(3_600_000);
        leadAloneAndDie(cluster);
        cluster.member(0).start();
        cluster.promote(0, true);
        cluster.sendSafely(0, 9);
        cluster.member(1).start();
        cluster.awaitInSync(1);

        assertThat(cluster.lost(1)).isEqualTo(9);
        assertThat(cluster.member(1).replication().forks())
                .containsExactly(new Fork(Fork.Cause.PROMOTION, term(cluster, 1), shared));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void the_master_that_was_promoted_last_keeps_its_messages(int earlierPromotions) {
        var cluster = ReplicatedShard.running(6, ReplicationMode.ASYNC, 2);
        leadAloneAndDie(cluster);
        for (int i = 1; i < earlierPromotions; i++) {
            cluster.member(1).start();
            cluster.promote(1, true);
            cluster.member(1).node.kill();
        }
        cluster.run(5 * SECOND);
        cluster.member(0).start();
        cluster.promote(0, true);
        cluster.sendSafely(0, 9);
        cluster.member(1).start();
        cluster.run(5 * SECOND);

        assertThat(cluster.member(0).isLeading()).isTrue();
        assertThat(cluster.lost(0)).isEqualTo(4);
        cluster.assertSameBytes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_replaced_master_must_restart_before_it_is_promoted_again(boolean restarts) {
        var cluster = ReplicatedShard.running(7, ReplicationMode.ASYNC, 2);
        cluster.network.isolate(cluster.member(0).id());
        cluster.promote(1, false);
        cluster.sendSafely(1, 4);
        cluster.member(1).node.kill();
        cluster.run(5 * SECOND);
        if (restarts) {
            cluster.member(0).node.kill();
            cluster.member(0).start();
        }
        assertThat(cluster.promote(0, true)).isInstanceOf(PromoteOutcome.Promoted.class);
        cluster.sendSafely(0, 9);
        cluster.network.healAll();
        cluster.member(1).start();
        cluster.awaitInSync(restarts ? 0 : 1);

        assertThat(cluster.lost(0)).isEqualTo(restarts ? 4 : 9);
    }

    private static long term(ReplicatedShard cluster, int member) {
        return cluster.member(member).replication().leadership().term();
    }

    private static void acknowledgeAloneAndDie(ReplicatedShard cluster) {
        cluster.network.isolate(cluster.member(0).id());
        cluster.sendSafely(0, 4);
        cluster.member(0).node.kill();
        cluster.network.healAll();
    }

    /// The second member replaces the master, acknowledges four messages, and dies too.
    private static void leadAloneAndDie(ReplicatedShard cluster) {
        cluster.member(0).node.kill();
        cluster.promote(1, false);
        cluster.sendSafely(1, 4);
        cluster.member(1).node.kill();
    }
}
