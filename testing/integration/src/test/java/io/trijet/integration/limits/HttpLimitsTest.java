// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The limits of the HTTP port, on a cluster with as many queues as its indexes admit.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HttpLimitsTest {
    private static final int TOPICS = 56;
    private static final int QUEUES = 1024;
    private static final int GROUPS = 400;
    private static final int CONNECTIONS = 128;
    private static final Duration LONG = Duration.ofMinutes(4);
    private static final byte[] TINY = {1};

    private final NodeApiClient http = new NodeApiClient();
    private final List<RawHttp> open = new ArrayList<>();
    private DefaultCluster cluster;
    private String largeBodyPath;
    private final List<Frame> firstSends = new ArrayList<>();

    private static String topic(int number) {
        return "t".repeat(100) + number;
    }

    private NodePlan node() {
        return cluster.nodes().plan().nodes().getFirst();
    }

    @BeforeAll
    void start() throws Exception {
        cluster = DefaultCluster.start();
        try (var client = cluster.connect()) {
            requireSuccess(client.pipeline(TOPICS, HttpLimitsTest::createTopic));
            var id = client.call(RawClient.send(topic(0), 0, new byte[4 << 20]))
                    .fields()
                    .get("msgId");
            largeBodyPath = "/v1/console/body?id=" + id;
            TestCluster.await("the large message").until(() -> status(node(), largeBodyPath) == 200);
            requireSuccess(client.pipeline(GROUPS, HttpLimitsTest::createGroup));
            for (int number = 0; number < TOPICS; number++) fill(client, topic(number));
        }
    }

    private void fill(RawClient client, String topic) throws IOException {
        for (int from = 0; from < QUEUES; from += 256) {
            int first = from;
            firstSends.addAll(client.pipeline(256, queue -> RawClient.send(topic, first + queue, TINY)));
        }
        requireSuccess(client.pipeline(
                GROUPS,
                group -> RawClient.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET,
                        new byte[0],
                        "consumerGroup",
                        "g" + group,
                        "topic",
                        topic,
                        "queueId",
                        "0",
                        "commitOffset",
                        "0")));
    }

    private static Frame createTopic(int number) {
        return RawClient.request(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new byte[0],
                "topic",
                topic(number),
                "readQueueNums",
                "" + QUEUES,
                "writeQueueNums",
                "" + QUEUES,
                "perm",
                "6");
    }

    private static Frame createGroup(int number) {
        return RawClient.request(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                ("{\"groupName\":\"g" + number + "\"}").getBytes(StandardCharsets.UTF_8));
    }

    private static void requireSuccess(List<Frame> responses) {
        assertThat(responses.stream()
                        .filter(response -> response.code() != ResponseCode.SUCCESS)
                        .findFirst())
                .isEmpty();
    }

    private static int status(NodePlan node, String path) throws IOException {
        try (var caller = new RawHttp(node)) {
            return caller.get(path);
        }
    }

    private RawHttp connect() throws IOException {
        open.add(new RawHttp(node()));
        return open.getLast();
    }

    private void disconnect() throws IOException {
        while (!open.isEmpty()) open.removeLast().close();
    }

    @AfterEach
    void recover() throws Exception {
        disconnect();
        cluster.requireUnharmed();
    }

    @AfterAll
    void stop() {
        cluster.close();
        http.close();
    }

    @Test
    void the_first_send_to_a_queue_beyond_the_budget_is_busy_and_other_queues_go_on() throws Exception {
        var rejected = firstSends.stream()
                .filter(response -> response.code() != ResponseCode.SUCCESS)
                .toList();
        assertThat(rejected.size()).isBetween(1, TOPICS * QUEUES - 50_000);
        assertThat(rejected).extracting(Frame::code).containsOnly(ResponseCode.SYSTEM_BUSY);
        assertThat(rejected.getLast().remark()).contains("memory budget for indexes");
        try (var client = cluster.connect()) {
            requireSuccess(client.pipeline(256, queue -> RawClient.send(topic(0), queue, TINY)));
        }
        assertThat(cluster.usedBytes(node(), "indexes")).isBetween(14L << 20, 21L << 20);
    }

    @Test
    @Tag("limit:http-request-body")
    void a_request_body_has_at_most_64_kib() throws Exception {
        var change = "{\"set\":{\"max-delay\":\"73h\"}}";
        assertThat(connect().post("/v1/config", change + " ".repeat((64 << 10) - change.length())))
                .isEqualTo(200);
        assertThat(connect().post("/v1/config", change + " ".repeat((64 << 10) - change.length() + 1)))
                .isEqualTo(413);
    }

    @Test
    @Tag("limit:http-connections")
    void further_connections_replace_those_that_have_waited_longest() throws Exception {
        long before = closedCount(node());
        for (int i = 0; i < 2 * CONNECTIONS; i++) assertThat(connect().get("/")).isEqualTo(200);
        assertThat(closedCount(node()) - before).isBetween((long) CONNECTIONS, CONNECTIONS + 16L);
        assertThat(open.getFirst().readToEnd()).contains("links");
    }

    private long closedCount(NodePlan node) throws IOException, InterruptedException {
        return cluster.metric(node, "trijet_server_http_connections_slow_total");
    }

    @Test
    @Tag("limit:http-time-to-receive-a-request")
    void half_a_request_is_closed_while_an_older_idle_connection_stays() throws Exception {
        var older = connect();
        var half = connect();
        half.write("GET /v1/node HTTP/1.1\r\n");
        assertThat(half.readToEnd()).isEmpty();
        assertThat(older.get("/v1/node")).isEqualTo(200);
    }

    /// The first three responses are longer than the sockets' buffers, so callers that do not read keep their turns.
    @Test
    @Tag("limit:http-concurrent-large-responses")
    void large_responses_of_all_kinds_fit_together_and_further_ones_get_429() throws Exception {
        var turns = Map.of(largeBodyPath, 2, "/v1/queues", 2, "/metrics", 4);
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            var served = new ArrayList<Callable<Integer>>();
            for (var kind : turns.entrySet()) served.addAll(requests(kind.getKey(), kind.getValue()));
            served.addAll(requests("/v1/backup/records?group=broker-a&from=0", 4));
            served.addAll(requests("/v1/console/topics", 4));
            for (var status : callers.invokeAll(served))
                assertThat(status.get()).isEqualTo(200);
            var further = new ArrayList<Callable<Integer>>();
            for (var path : turns.keySet()) further.addAll(requests(path, 1));
            for (var status : callers.invokeAll(further))
                assertThat(status.get()).isEqualTo(429);
        }
        assertThat(status(node(), "/health/ready")).isEqualTo(200);
        disconnect();
        assertThat(http.get(node(), "/v1/queues", LONG).get("queues").size()).isGreaterThan(50_000);
        assertThat(status(node(), "/v1/topics?format=table")).isEqualTo(200);
        assertThat(cluster.metric(node(), "rocketmq_consumer_lag_messages", topic(9)))
                .isEqualTo(GROUPS);
        assertThat(cluster.metric(node(), "rocketmq_consumer_lag_latency")).isPositive();
        assertThat(Files.readString(node().logFile()))
                .as("callers that leave are no fault")
                .doesNotContain("\tat ");
    }

    private List<Callable<Integer>> requests(String path, int count) throws IOException {
        var requests = new ArrayList<Callable<Integer>>();
        while (requests.size() < count) {
            var caller = connect();
            requests.add(() -> caller.get(path));
        }
        return requests;
    }
}
