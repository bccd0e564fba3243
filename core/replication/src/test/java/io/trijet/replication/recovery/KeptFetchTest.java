// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicatedShard;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.wire.MemberMessage.FetchKept;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptPoint;
import io.trijet.world.LinkQuality;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A new replica gets its log from the leader, n2, and what is kept besides the log from n0.
final class KeptFetchTest {
    static IntStream delaysMillis() {
        return IntStream.range(0, 20).map(step -> 10 * step);
    }

    /// Retention overtakes the replica, so that it begins anew twice. With some of the delays the answer to its
    /// question for the first start comes right after the second.
    @ParameterizedTest
    @MethodSource("delaysMillis")
    void an_install_completes_only_with_the_kept_messages_below_the_latest_log_start(int delayMillis) {
        var cluster = ReplicatedShard.running(1, ReplicationMode.SYNC, 3);
        assertThat(cluster.promote(2, false)).isInstanceOf(PromoteOutcome.Promoted.class);
        var giver = cluster.member(0);
        var replica = cluster.member(1);
        var leader = cluster.member(2);
        replica.node.kill();
        fill(cluster);
        leader.checkpoint();
        leader.deleteWhatIsNotNeeded();
        fill(cluster);
        cluster.network.quality(leader.id(), replica.id(), LinkQuality.PERFECT.withDelay(20 * MILLI, 0));
        cluster.network.quality(giver.id(), replica.id(), LinkQuality.PERFECT.withDelay(delayMillis * MILLI, 0));
        replica.start();
        cluster.await("it begins anew", () -> !replica.emptyings.isEmpty());
        leader.checkpoint();
        leader.deleteWhatIsNotNeeded();

        cluster.await("it is whole", () -> !replica.restorations.isEmpty());

        assertThat(replica.emptyings).hasSize(2);
        assertThat(Math.max(giver.keptSharedBelow, leader.keptSharedBelow))
                .isEqualTo(replica.log().startPosition());
    }

    @Test
    void a_leader_does_not_serve_kept_files_as_current_to_a_request_from_a_later_term() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.SYNC, 3);
        var leader = cluster.member(0);
        long term = leader.log().lastPoint().term();
        var request = new KeptFetchRequest(new KeptPoint(0, -1, 0), 0, -1, 0);

        RangeRepairTest.say(cluster.member(1), leader, new FetchKept(term, 1, request));
        RangeRepairTest.say(cluster.member(1), leader, new FetchKept(term + 1, 2, request));
        cluster.run(100 * MILLI);

        assertThat(leader.keptSharedAsCurrent).containsExactly(true, false);
    }

    /// A member with a slow disk can respond after the requester has restarted. That the former disk lacked nothing
    /// is no proof for the new one.
    @Test
    void a_replica_ignores_the_response_to_a_request_of_its_former_process() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.SYNC, 3);
        assertThat(cluster.promote(2, false)).isInstanceOf(PromoteOutcome.Promoted.class);
        var replica = cluster.member(1);
        fill(cluster);
        cluster.member(2).checkpoint();
        cluster.member(2).deleteWhatIsNotNeeded();

        replaceDiskAndDelayResponse(cluster, 2_000 * MILLI);
        replaceDiskAndDelayResponse(cluster, 4_000 * MILLI);

        cluster.run(3_000 * MILLI);
        assertThat(replica.restorations).isEmpty();
        cluster.run(2_000 * MILLI);
        assertThat(replica.restorations).hasSize(1);
    }

    private static void replaceDiskAndDelayResponse(ReplicatedShard cluster, long delayNanos) {
        var giver = cluster.member(0);
        var replica = cluster.member(1);
        replica.node.kill();
        replica.wipe();
        replica.emptyings.clear();
        giver.keptSharedBelow = 0;
        replica.start();
        cluster.await("it begins anew", () -> !replica.emptyings.isEmpty());
        // A message that others overtake travels twice as long.
        var slow = LinkQuality.PERFECT.withDelay(delayNanos / 2, 0).withReorder(1);
        cluster.network.quality(giver.id(), replica.id(), slow);
        cluster.await("a response is sent", () -> giver.keptSharedBelow > 0);
        cluster.network.quality(giver.id(), replica.id(), LinkQuality.PERFECT);
    }

    private static void fill(ReplicatedShard cluster) {
        for (int i = 0; i < 150; i++) {
            cluster.member(2).send(1000);
            cluster.run(MILLI);
        }
        cluster.run(300 * MILLI);
    }
}
