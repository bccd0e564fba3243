// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.trijet.environment.Address;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.cli.BrokerCommand;
import io.trijet.tools.wire.ClusterAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Changes to one broker name of the default cluster, made by operators with the official `mqadmin`.
/// Runs alone: it closes broker names of the cluster that others share.
@Isolated
final class BrokerNamesTest {
    private final Clients clients = new Clients(SharedCluster.namesrv());
    private final String topic = Clients.unique("some-brokers");

    @AfterEach
    void close() {
        clients.close();
    }

    private static String mqadmin(String command) {
        return MqAdmin.run(SharedCluster.namesrv(), command);
    }

    /// What `trijet broker ...` says, after its exit code.
    private static String trijetBroker(String line) {
        var where = " --namesrv=" + SharedCluster.namesrv() + " --node-urls="
                + SharedCluster.plan().nodeUrls();
        return Programs.runHere(new BrokerCommand(), (line + where).split(" ", -1));
    }

    private static Map<String, Address> leaders() throws Exception {
        List<Address> nameServers = Stream.of(SharedCluster.namesrv().split(";", -1))
                .map(Address::parse)
                .toList();
        return new ClusterAdmin(nameServers).leaders();
    }

    private static String addressOf(String broker) throws Exception {
        return String.valueOf(leaders().get(broker));
    }

    private List<String> brokersOfRoute() {
        return Stream.of("broker-a", "broker-b", "broker-c")
                .filter(mqadmin("topicRoute -t " + topic)::contains)
                .toList();
    }

    /// The broker names that these sends went to; each must have been stored safely.
    private Set<String> send(int count) throws Exception {
        DefaultMQProducer producer = clients.producer();
        var brokers = new TreeSet<String>();
        for (int i = 0; i < count; i++) {
            SendResult result = producer.send(new Message(topic, "hello".getBytes(UTF_8)));
            assertThat(result.getSendStatus()).isEqualTo(SendStatus.SEND_OK);
            brokers.add(result.getMessageQueue().getBrokerName());
        }
        return brokers;
    }

    @Test
    void a_topic_is_made_and_deleted_on_the_broker_that_is_named() throws Exception {
        assertThat(mqadmin("updateTopic -b " + addressOf("broker-b") + " -t " + topic + " -r 2 -w 2"))
                .contains("success");
        assertThat(brokersOfRoute()).containsExactly("broker-b");
        assertThat(send(4)).containsExactly("broker-b");

        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 2 -w 2"))
                .contains("success");
        assertThat(brokersOfRoute()).hasSize(3);

        assertThat(mqadmin("deleteTopic -c DefaultCluster -t " + topic)).contains("success");
        assertThat(brokersOfRoute()).isEmpty();
    }

    @Test
    void a_group_stops_consuming_from_the_broker_that_is_named() throws Exception {
        String brokerName = Clients.unique("one-broker-group");
        assertThat(mqadmin("updateSubGroup -c DefaultCluster -g " + brokerName)).contains("success");

        assertThat(mqadmin("updateSubGroup -b " + addressOf("broker-c") + " -g " + brokerName + " -s false"))
                .contains("success");

        var enabled = new ArrayList<String>();
        for (String line : mqadmin("getConsumerConfig -g " + brokerName).lines().toList())
            if (line.startsWith("consumeEnable")) enabled.add(line.replaceAll(".*= *", ""));
        assertThat(enabled).containsExactlyInAnyOrder("true", "true", "false");
    }

    @Test
    void producers_leave_a_broker_whose_write_permission_is_wiped() throws Exception {
        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 2 -w 2"))
                .contains("success");
        assertThat(mqadmin("wipeWritePerm -b broker-a"))
                .contains("wipe write perm of broker[broker-a]")
                .doesNotContain("Failed");
        try {
            assertThat(send(12)).containsExactly("broker-b", "broker-c");

            assertThat(mqadmin("wipeWritePerm -b broker-b")).doesNotContain("Failed");
            assertThat(mqadmin("wipeWritePerm -b broker-c")).contains("Failed", "trijet node drain");
        } finally {
            for (String broker : List.of("broker-a", "broker-b"))
                assertThat(mqadmin("addWritePerm -b " + broker)).doesNotContain("Failed");
        }
        assertThat(mqadmin("topicRoute -t " + topic)).doesNotContain("\"perm\":4");
    }

    @Test
    void an_operator_closes_a_broker_name_to_producers_and_opens_it_again() throws Exception {
        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 2 -w 2"))
                .contains("success");
        assertThat(trijetBroker("close broker-a")).startsWith("0\n");
        try {
            assertThat(send(12)).containsExactly("broker-b", "broker-c");
            await().atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(trijetBroker("list")).containsPattern("broker-a +closed"));
        } finally {
            assertThat(trijetBroker("open broker-a")).startsWith("0\n");
        }
        await().atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> assertThat(trijetBroker("list")).containsPattern("broker-a +open"));
        assertThat(trijetBroker("close broker-x")).startsWith("1\n").contains("unknown broker name broker-x");
    }

    @Test
    void all_sends_succeed_after_an_ordered_topic_got_fewer_queues() throws Exception {
        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 8 -w 8 -o true"))
                .contains("success");
        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 4 -w 4"))
                .contains("success");

        assertThat(send(24)).hasSize(3);
    }

    @Test
    void a_consumed_message_of_each_broker_is_known_as_consumed() throws Exception {
        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 1 -w 1"))
                .contains("success");
        // The tool knows only messages that today's leader has stored. After a start leaders move until each node
        // has one.
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> Set.copyOf(leaders().values()).size() == 3);
        var ids = new ArrayList<String>();
        for (String broker : List.of("broker-a", "broker-b", "broker-c"))
            ids.add(clients.producer()
                    .send(new Message(topic, "hello".getBytes(UTF_8)), new MessageQueue(topic, broker, 0))
                    .getOffsetMsgId());
        var received = clients.read(topic);
        received.await(3);

        // The consumer tells its progress after 10 s, and then every 5 s.
        for (String id : ids)
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(mqadmin("queryMsgById -i " + id + " -t " + topic))
                            .contains("trackType=CONSUMED"));
    }

    @Test
    void the_broker_that_is_named_is_measured() {
        assertThat(mqadmin("sendMsgStatus -b broker-b -c 3 -s 16"))
                .contains("brokerName=broker-b")
                .doesNotContain("brokerName=broker-a", "brokerName=broker-c");
    }
}
