// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Failing consumers and producers fill the replicated state of real nodes.
@Tag("long")
final class ReplicatedStateTest {
    private static final String TOPIC = "orders";
    private static final int MAX_TRANSACTIONS = 100_000;

    /// The load takes all processors of a small machine, where a node would transfer its leadership as slow.
    private static DefaultCluster start() throws Exception {
        return DefaultCluster.start(TestCluster.raft().with("yield-when-slow", "false"));
    }

    @Test
    @Tag("limit:max-invisible-per-group")
    void groups_that_fail_every_message_are_busy_before_a_heap_is_full() throws Exception {
        try (var cluster = start();
                var client = cluster.connect()) {
            var billing = new PoppingGroup(client, TOPIC, "billing");
            var shipping = new PoppingGroup(client, TOPIC, "shipping");
            billing.sendBacklog(500_000);

            var held = billing.popUntilBusy();
            billing.fail(held);
            shipping.fail(shipping.popUntilBusy());

            assertThat(held.size()).isBetween(490_000, 500_000);
            assertThat(billing.pop().remark()).contains("group billing", "memory budget for state");
            var healthy = new PoppingGroup(client, TOPIC, "healthy");
            healthy.acknowledge(PoppingGroup.held(healthy.pop()));
            cluster.requireUnharmed();

            billing.delete();
            shipping.delete();
            awaitEmpty(cluster);
            assertThat(PoppingGroup.held(billing.pop()).getFirst().offset()).isZero();
        }
    }

    @Test
    @Tag("limit:max-invisible-per-group")
    void with_a_heap_of_one_gibibyte_a_group_reaches_the_default() throws Exception {
        try (var nodes = TestCluster.of(ClusterMode.SINGLE, 1)
                        .startedBy(Programs.node("-Xmx1g"))
                        .start();
                var client = new RawClient(nodes.node("n0").broker())) {
            var group = new PoppingGroup(client, TOPIC, "billing");
            group.sendBacklog(1_010_000);

            var held = group.popUntilBusy();

            assertThat(held.size()).isBetween(1_000_000, 1_000_031);
            assertThat(group.pop().remark()).contains("max-invisible-per-group = 1000000");
            group.acknowledge(held.subList(0, 32));
            assertThat(PoppingGroup.held(group.pop()).getFirst().offset()).isEqualTo(held.size());
        }
    }

    @Test
    @Tag("limit:max-pending-transactions")
    void half_messages_are_busy_at_the_limit_until_transactions_end() throws Exception {
        try (var cluster = start();
                var client = cluster.connect()) {
            cluster.nodes().createTopic(TOPIC, 1);
            var fields = Fields.builder()
                    .add("a", "raw")
                    .add("b", TOPIC)
                    .add("c", "TBW102")
                    .add("d", 4)
                    .add("e", 0)
                    .add("f", 0)
                    .add("g", 1)
                    .add("h", 0)
                    .add(
                            "i",
                            MessageProperties.of(Map.of("TRAN_MSG", "true", "PGROUP", "raw"))
                                    .encodedText());
            var half = RawClient.send(TOPIC, 0, new byte[1]).withFields(fields.build());
            var sent = new ArrayList<List<Frame>>();
            for (int count = 0; count < MAX_TRANSACTIONS; count += 1000) sent.add(client.pipeline(1000, _ -> half));
            sent.forEach(PoppingGroup::requireDone);
            TestCluster.await("all to be counted")
                    .until(() -> cluster.usedBytes(cluster.leader(), "state") >= 128L * MAX_TRANSACTIONS);

            var rejected = client.call(half);
            assertThat(rejected.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(rejected.remark()).contains("max-pending-transactions is 100000");

            for (var some : sent) PoppingGroup.requireDone(client.pipeline(some.size(), i -> commit(some.get(i))));
            awaitEmpty(cluster);
            var end = client.call(
                    RawClient.request(RequestCode.GET_MAX_OFFSET, new byte[0], "topic", TOPIC, "queueId", "0"));
            assertThat(end.fields().get("offset")).isEqualTo("100000");
            assertThat(client.call(half).code()).isZero();
            cluster.requireUnharmed();
        }
    }

    private static Frame commit(Frame sent) {
        var id = MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")));
        var fields = Fields.builder()
                .add("producerGroup", "raw")
                .add(
                        "tranStateTableOffset",
                        Objects.requireNonNull(sent.fields().get("queueOffset")))
                .add("commitLogOffset", id.physicalOffset())
                .add("commitOrRollback", 8)
                .add("msgId", "k");
        return RawClient.request(RequestCode.END_TRANSACTION, new byte[0]).withFields(fields.build());
    }

    private static void awaitEmpty(DefaultCluster cluster) {
        for (var node : cluster.nodes().plan().nodes())
            TestCluster.await(node.name() + " to free its state")
                    .until(() -> cluster.usedBytes(node, "state") < 10_000);
    }

    /// With the longest names a checkpoint is more than twice as large as its state.
    @Test
    void a_large_checkpoint_reaches_a_new_disk_and_a_backup_and_names_the_heap_that_it_needs() throws Exception {
        try (var nodes = TestCluster.raft()
                .brokerNames(1)
                .patient()
                .with("yield-when-slow", "false")
                .with("segment-size", "16MiB")
                .start()) {
            var leader = nodes.leader(nodes.plan().firstBrokerName()).node();
            var follower = nodes.node(leader.name().equals("n2") ? "n1" : "n2");

            try (var client = new RawClient(leader.broker())) {
                var group = new PoppingGroup(client, "t".repeat(127), "g".repeat(120));
                group.sendBacklog(500_000);
                group.fail(group.popUntilBusy().subList(0, 280_000));
            }
            TestCluster.await("a whole checkpoint")
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> checkpointBytes(leader) > 80_000_000);
            assertThat(nodes.trijet("config", "set", "retention-size=16MiB", "--yes"))
                    .startsWith("0");
            TestCluster.await("the log's start to go")
                    .until(() -> nodes.replication(leader.name()).start() > 0);

            nodes.wipe(follower.name());
            nodes.startAndAwait(follower.name());
            nodes.awaitConverged("n0", "n1", "n2");
            assertThat(follower.logFile()).content().contains("restored=");
            nodes.kill(follower.name());

            var config = follower.configFile().toString();
            var tooSmall = Programs.node("-Xmx40m");
            var printed = Programs.run(tooSmall.line(
                    "server", "-c", config, "-Dmax-consumer-offsets=1", "-Dmax-registered-bytes=1MiB", "--print-heap"));
            var heap = printed.substring("0 ".length()).strip() + "m";
            assertThat(Programs.run(tooSmall.line("server", "-c", config)))
                    .startsWith("78")
                    .contains("start it with TRIJET_NODE_HEAP=" + heap);
            var process = NodeProcess.start(follower, Programs.node("-Xmx" + heap));
            try {
                TestCluster.await("a start with " + heap).until(() -> bodyBytes(follower, "/health/ready") >= 0);
            } finally {
                process.kill();
            }
        }
    }

    private static long checkpointBytes(NodePlan node) throws IOException {
        return bodyBytes(node, "/v1/backup/checkpoint?group=broker-a");
    }

    /// Throws for an error status.
    private static long bodyBytes(NodePlan node, String path) throws IOException {
        try (var in = URI.create("http://" + node.httpAddress() + path).toURL().openStream()) {
            return in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
