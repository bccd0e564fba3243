// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A node starts with a wrong wall clock and is elected before the others have told it theirs.
final class LeaderClockTest {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);
    private final TestCluster.Node wrong = cluster.node(0);
    private boolean areClocksLost = true;

    private void elect() {
        cluster.opener = ReplicationFactory::open;
        wrong.machine.clock().setWall(HOUR_MILLIS);
        wrong.surroundings = LosingNetwork.where((_, channel) -> areClocksLost && channel.equals("wall clocks"));
        cluster.nodes.forEach(TestCluster.Node::start);
        cluster.until(() -> wrong.leads(0));
    }

    private TestClient sendOne() {
        cluster.until(() -> wrong.view().serving());
        var client = new TestClient(cluster, wrong);
        assertThat(client.sendMessage("T", "m").code()).isZero();
        return client;
    }

    @Test
    void it_dates_no_message_by_that_clock() {
        elect();
        areClocksLost = false;
        var stored = sendOne().ask(RequestCode.GET_EARLIEST_MSG_STORETIME, Fields.of("topic", "T", "queueId", "0"));
        assertThat(Long.valueOf(stored.fields().get("timestamp")))
                .isCloseTo(cluster.node(1).machine.clock().wallMillis(), within(1_000L));
    }

    /// As among nodes of version 0.1.0.
    @Test
    void it_serves_all_the_same_if_nobody_reports() {
        elect();
        assertThat(wrong.view().serving()).isFalse();
        sendOne();
    }
}
