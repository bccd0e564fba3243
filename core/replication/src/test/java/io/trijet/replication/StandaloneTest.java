// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class StandaloneTest {
    @Test
    void a_single_member_acknowledges_what_is_on_its_disk_and_opens_a_term_at_each_start() {
        var cluster = new ReplicatedShard(1, ReplicationMode.SINGLE, 1);
        var single = cluster.member(0);
        single.start();
        assertThat(single.replication().leadership()).isEqualTo(new Leadership.Leading(1024));
        cluster.sendSafely(0, 10);
        single.node.cutPower();
        single.start();
        assertThat(single.replication().leadership()).isEqualTo(new Leadership.Leading(2048));
        cluster.sendSafely(0, 1);
        cluster.assertNothingLost(0);
        assertThat(single.view().replicas()).hasSize(1);
        assertThat(cluster.promote(0, false)).isInstanceOf(PromoteOutcome.Rejected.class);
    }

    @Test
    void with_async_flush_a_process_kill_loses_no_acknowledged_message() {
        var cluster = new ReplicatedShard(2, ReplicationMode.SINGLE, 1, FlushMode.ASYNC);
        cluster.member(0).start();
        cluster.sendSafely(0, 10);
        cluster.member(0).node.kill();
        cluster.member(0).start();
        cluster.run(SECOND);
        cluster.assertNothingLost(0);
    }

    @Test
    void a_drained_member_has_everything_on_its_disk() {
        var cluster = new ReplicatedShard(3, ReplicationMode.SINGLE, 1);
        var single = cluster.member(0);
        single.start();
        for (int i = 0; i < 10; i++) single.send(500);
        var drained = new boolean[1];
        single.lane().run(() -> single.replication().drain(() -> drained[0] = true));
        cluster.await("drained", () -> drained[0]);
        assertThat(single.log().persistedEnd()).isEqualTo(single.log().end());
    }

    @Test
    void a_mode_that_does_not_support_the_member_count_is_rejected() {
        assertThatThrownBy(() -> new ReplicatedShard(4, ReplicationMode.SINGLE, 2).startAll())
                .hasMessageContaining("mode SINGLE does not support 2 members");
        assertThatThrownBy(() -> new ReplicatedShard(5, ReplicationMode.SYNC, 1).startAll())
                .hasMessageContaining("sync needs a replica to wait for");
    }

    @Test
    void a_single_async_member_leads_again_after_a_restart() {
        var cluster = new ReplicatedShard(6, ReplicationMode.ASYNC, 1);
        cluster.startAll();
        cluster.sendSafely(0, 2);
        cluster.member(0).node.kill();
        cluster.startAll();
        cluster.sendSafely(0, 2);
        cluster.assertNothingLost(0);
    }
}
