// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicatedShard;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Test;

/// The copy that no acknowledgement waits for is sent in larger and rarer pieces.
final class TrailingFollowersTest {
    private static final int MESSAGES = 200;

    @Test
    void the_trailing_follower_gets_batched_appends_and_catches_up_soon_after_the_last_message() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.RAFT, 3);
        long before = cluster.member(0).meter().count(ReplicationMetric.SHIPMENTS);
        sendDensely(cluster);
        cluster.await("acknowledged at once", 5 * MILLI, () -> cluster.acked.size() == MESSAGES);
        long shipments = cluster.member(0).meter().count(ReplicationMetric.SHIPMENTS) - before;
        assertThat(shipments).isBetween((long) MESSAGES / 2, MESSAGES * 6L / 5);
        cluster.await(
                "the third copy",
                TrailingFollowers.INTERVAL_NANOS + 5 * MILLI,
                () -> cluster.member(2).log().persistedEnd()
                        == cluster.member(0).log().end());
        cluster.assertSameBytes();
    }

    @Test
    void the_trailing_follower_is_used_at_once_when_the_other_follower_hangs() {
        var cluster = ReplicatedShard.running(2, ReplicationMode.RAFT, 3);
        sendDensely(cluster);
        cluster.member(1).node.pause();
        for (int i = 0; i < 50; i++) {
            int acked = cluster.acked.size();
            cluster.member(0).send(200);
            cluster.await(
                    "safe soon", TrailingFollowers.INTERVAL_NANOS + 5 * MILLI, () -> cluster.acked.size() > acked);
        }
        cluster.member(1).node.resume();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
    }

    private static void sendDensely(ReplicatedShard cluster) {
        for (int i = 0; i < MESSAGES; i++) {
            cluster.member(0).send(200);
            cluster.run(MILLI);
        }
    }
}
