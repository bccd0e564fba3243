// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node starts with a wrong wall clock and is elected before the others have told it theirs.
final class LeaderClockTest {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);
    private final TestCluster.Node wrong = cluster.node(0);
    private boolean areClocksLost = true;

    private void elect() {
        elect(cluster.nodes);
    }

    private void elect(List<TestCluster.Node> started) {
        cluster.opener = ReplicationFactory::open;
        wrong.machine.clock().setWall(HOUR_MILLIS);
        wrong.surroundings = LosingNetwork.where((_, channel) -> areClocksLost && channel.equals("wall clocks"));
        started.forEach(TestCluster.Node::start);
        cluster.until(() -> wrong.leads(0));
    }

    private TestClient sendOne() {
        cluster.until(() -> wrong.view().serving());
        var client = new TestClient(cluster, wrong);
        assertThat(client.sendMessage("T", "m").code()).isZero();
        return client;
    }

    @Test
    void a_leader_with_a_wrong_clock_does_not_use_it_for_store_timestamps() {
        elect();
        areClocksLost = false;
        assertDatedCorrectly();
    }

    @Test
    void a_new_leader_waits_for_clock_reports_that_are_a_second_late() {
        elect();
        cluster.pass(Duration.ofSeconds(1));

        assertThat(wrong.view().serving()).isFalse();
        areClocksLost = false;
        assertDatedCorrectly();
    }

    @Test
    void a_new_leader_waits_for_a_third_clock_if_the_second_contradicts_its_own() {
        areClocksLost = false;
        elect(cluster.nodes.subList(0, 2));
        cluster.pass(Duration.ofSeconds(1));

        assertThat(wrong.view().serving()).isFalse();
        cluster.node(2).start();
        assertDatedCorrectly();
    }

    @Test
    void a_new_leader_serves_despite_a_clock_conflict_if_the_third_member_stays_down() {
        areClocksLost = false;
        elect(cluster.nodes.subList(0, 2));

        sendOne();
    }

    private void assertDatedCorrectly() {
        var stored = sendOne().ask(RequestCode.GET_EARLIEST_MSG_STORETIME, Fields.of("topic", "T", "queueId", "0"));
        assertThat(Long.valueOf(stored.fields().get("timestamp")))
                .isCloseTo(cluster.node(1).machine.clock().wallMillis(), within(1_000L));
    }

    /// As among nodes of version 0.1.0.
    @Test
    void a_new_leader_eventually_serves_if_no_member_reports_its_clock() {
        elect();
        assertThat(wrong.view().serving()).isFalse();
        sendOne();
    }
}
