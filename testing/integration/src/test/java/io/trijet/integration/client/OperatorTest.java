// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.cli.MessageCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands of RocketMQ's operators, sent to each node in turn: the facts that are printed are true.
///
/// Three nodes with three broker names, each with two messages in each of its two queues, and a consumer that has
/// read them all.
@Tag("long")
@Tag("patient")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OperatorTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b", "broker-c");
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";

    private static final String FAILED = "command failed";

    private static TestCluster cluster;
    private static Clients clients;
    private static SendResult sent;
    private static String consumerId;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.raft().patient().start();
        clients = new Clients(cluster.namesrv());
        assertThat(MqAdmin.run(cluster.namesrv(), "updateTopic -c DefaultCluster -t " + TOPIC + " -r 2 -w 2"))
                .contains("success");
        DefaultMQProducer producer = clients.producer();
        List<MessageQueue> queues = producer.fetchPublishMessageQueues(TOPIC);
        assertThat(queues).hasSize(6);
        List<SendResult> results = new ArrayList<>();
        for (MessageQueue queue : queues)
            for (int i = 0; i < 2; i++)
                results.add(producer.send(new Message(TOPIC, "paid", "same-key", "body".getBytes(UTF_8)), queue));
        sent = results.getLast();
        Received received = new Received();
        var consumer = clients.consume(GROUP, TOPIC, received.concurrently());
        received.await(12);
        consumerId = consumer.buildMQClientId();
        Awaitility.await("its progress to be told")
                .atMost(TestCluster.PATIENCE)
                .until(() -> MqAdmin.run(cluster.namesrv(), "consumerProgress -g " + GROUP)
                        .contains("Diff Total: 0"));
    }

    @AfterAll
    static void stop() throws Exception {
        clients.close();
        cluster.close();
    }

    /// Commands, and what each must print.
    private Map<String, List<String>> facts(NodePlan node) {
        Map<String, List<String>> facts = new LinkedHashMap<>();
        facts.put("clusterList", addresses(node));
        facts.put("topicList", List.of(TOPIC));
        facts.put("topicList -c", List.of(TOPIC, GROUP));
        facts.put("topicClusterList -t " + TOPIC, List.of("DefaultCluster"));
        facts.put("topicRoute -t " + TOPIC, BROKERS);
        facts.put("consumerProgress -g " + GROUP, List.of("Diff Total: 0"));
        facts.put("consumerProgress", List.of(GROUP));
        facts.put("consumerStatus -g " + GROUP + " -i " + consumerId, List.of(TOPIC, "Consumer Properties"));
        facts.put("getConsumerConfig -g " + GROUP, BROKERS);
        facts.put("queryMsgById -t " + TOPIC + " -i " + sent.getMsgId(), List.of(sent.getMsgId(), "same-key"));
        facts.put("queryMsgById -t " + TOPIC + " -i " + sent.getOffsetMsgId(), List.of(sent.getMsgId()));
        facts.put("queryMsgByUniqueKey -t " + TOPIC + " -i " + sent.getMsgId(), List.of(sent.getMsgId()));
        facts.put("queryMsgByOffset -b broker-c -t " + TOPIC + " -i 1 -o 0", List.of("same-key"));
        facts.put("getNamesrvConfig", List.of("clusterName"));
        facts.put("exportMetadata -c DefaultCluster -f " + directory, List.of("success"));
        facts.put("exportConfigs -c DefaultCluster -f " + directory, List.of("success"));
        facts.put("exportMetrics -c DefaultCluster -f " + directory, List.of("success"));
        facts.put("statsAll -t " + TOPIC, List.of(GROUP));
        for (int shard = 0; shard < BROKERS.size(); shard++) {
            String address = node.host() + ":" + node.shards().get(shard);
            facts.put("getBrokerConfig -b " + address, List.of(BROKERS.get(shard)));
            facts.put("brokerStatus -b " + address, List.of("V5_5_0"));
            facts.put("brokerConsumeStats -b " + address, List.of(TOPIC, BROKERS.get(shard)));
        }
        return facts;
    }

    private static List<String> addresses(NodePlan node) {
        return node.shards().stream().map(port -> node.host() + ":" + port).toList();
    }

    private void check(NodePlan node) throws Exception {
        Map<String, List<String>> facts = facts(node);
        Map<String, String> printed = MqAdmin.runAll(node.namesrvAddress(), List.copyOf(facts.keySet()));
        printed.forEach((command, text) ->
                assertThat(text).as(command).contains(facts.get(command)).doesNotContain(FAILED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n1", "n2"})
    @Order(1)
    void mqadmin_output_is_correct_on_every_node(String node) throws Exception {
        check(cluster.node(node));
    }

    private static List<String> rows(String printed, String beginning) {
        return printed.lines().filter(line -> line.startsWith(beginning)).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n1", "n2"})
    @Order(1)
    void mqadmin_lists_each_message_queue_connection_and_master_once(String node) {
        String namesrv = cluster.node(node).namesrvAddress();

        String found = MqAdmin.run(namesrv, "queryMsgByKey -t " + TOPIC + " -k same-key");
        assertThat(found.lines().filter(line -> line.contains("same-key"))).hasSize(12);
        String status = MqAdmin.run(namesrv, "topicStatus -t " + TOPIC);
        for (String broker : BROKERS)
            assertThat(rows(status, broker)).as(status).hasSize(2);
        String connections = MqAdmin.run(namesrv, "consumerConnection -g " + GROUP);
        assertThat(connections.lines().filter(line -> line.contains("JAVA"))).hasSize(1);
        List<String> masters = new ArrayList<>(rows(MqAdmin.run(namesrv, "clusterList"), "DefaultCluster"));
        masters.removeIf(row -> !row.split(" +", -1)[2].equals("0"));
        assertThat(masters).extracting(row -> row.split(" +", -1)[1]).containsExactlyElementsOf(BROKERS);
    }

    @Test
    @Order(1)
    void a_message_is_followed_from_its_producer_to_replicas_and_consumers() {
        StringWriter said = new StringWriter();
        String urls = cluster.plan().nodeUrls();
        int code = CommandLineProgram.parserOf(new MessageCommand())
                .setOut(new PrintWriter(said, true))
                .execute("trace", TOPIC, "--id=" + sent.getMsgId(), "--node-urls=" + urls);
        assertThat(code).as(said.toString()).isZero();
        assertThat(said.toString())
                .startsWith("message " + sent.getMsgId() + ", keys same-key\n")
                .contains(
                        "in " + sent.getMessageQueue().getBrokerName() + ", queue ",
                        "; safe\n",
                        "leader    on its disk")
                .containsPattern(GROUP + " +delivered \\(consumed\\)\n");
        assertThat(said.toString().split("on its disk", -1)).hasSize(4);
    }

    @Test
    @Order(2)
    void one_queue_of_one_broker_is_reset() throws Exception {
        clients.close();
        NodePlan node = cluster.node("n1");
        String address = node.host() + ":" + node.shards().get(1);

        String printed = MqAdmin.run(
                node.namesrvAddress(),
                "resetOffsetByTime -g " + GROUP + " -t " + TOPIC + " -s 0 -b " + address + " -q 1 -o 1");

        assertThat(printed).contains("reset consumer offset to 1").doesNotContain(FAILED);
        Awaitility.await().atMost(TestCluster.PATIENCE).untilAsserted(() -> {
            String progress = MqAdmin.run(node.namesrvAddress(), "consumerProgress -g " + GROUP);
            assertThat(progress).contains("Diff Total: 1");
        });
    }

    @Test
    @Order(3)
    void mqadmin_output_is_correct_with_a_node_down() throws Exception {
        cluster.kill("n2");
        String dead = cluster.node("n2").brokerAddress();
        Awaitility.await("its groups to have leaders")
                .atMost(TestCluster.PATIENCE)
                .until(() -> rows(MqAdmin.run(cluster.node("n0").namesrvAddress(), "topicStatus -t " + TOPIC), "broker")
                                .size()
                        == 6);
        Awaitility.await("routes to leave it out")
                .atMost(TestCluster.PATIENCE)
                .until(() -> !MqAdmin.run(cluster.node("n0").namesrvAddress(), "topicRoute -t " + TOPIC)
                        .contains(dead));
        for (String node : List.of("n0", "n1")) {
            Map<String, List<String>> facts = facts(cluster.node(node));
            facts.replace("consumerProgress -g " + GROUP, List.of("Diff Total: 1"));
            facts.keySet().removeIf(command -> command.startsWith("consumerStatus"));
            // The id names the address of the node that stored it: a client asks there only.
            facts.remove("queryMsgById -t " + TOPIC + " -i " + sent.getOffsetMsgId());
            Map<String, String> printed =
                    MqAdmin.runAll(cluster.node(node).namesrvAddress(), List.copyOf(facts.keySet()));
            printed.forEach((command, text) ->
                    assertThat(text).as(command).contains(facts.get(command)).doesNotContain(FAILED));
        }
    }
}
