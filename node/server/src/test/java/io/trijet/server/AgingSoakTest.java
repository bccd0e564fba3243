// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.runtime.FreePort;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ages a cluster of three nodes under a steady load, and compares its live heap with that after the first third.
///
/// A *round* is a scrape at which a metric has changed, so a burst of deletions or merges counts once. The cluster has
/// one broker name, so all rounds of a node age the same log.
@Tag("long")
final class AgingSoakTest {
    private static final int ROUNDS = Integer.getInteger("trijet.soak.rounds", 200);
    private static final long MAX_GROWTH_BYTES = 2 << 20;
    private static final int QUEUES = 64;
    private static final Duration STEP_INTERVAL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final MemorySegment BODY = MemorySegment.ofArray(new byte[16 << 10]);

    /// The metrics that must go round on every node.
    private static final List<String> CYCLES = List.of(
            "trijet_storage_segments_deleted_total",
            "trijet_storage_kept_files_written_total",
            "trijet_storage_index_runs_merged_total",
            "trijet_broker_checkpoints_total");

    /// The metric that shows the rounds of the state that scrapes update. Only the leader reports it.
    private static final String LAG_AGE = "rocketmq_consumer_lag_latency";

    private final List<AgingNode> nodes = new ArrayList<>();
    private final Map<String, Double> lastValues = new TreeMap<>();
    private final Map<String, Integer> rounds = new TreeMap<>();
    private int sentCount;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        var names = List.of("n0", "n1", "n2");
        var members = new ArrayList<String>();
        for (var name : names) members.add(name + "@127.0.0.1:" + FreePort.next());
        var files = new ArrayList<Path>();
        for (var name : names) files.add(AgingNode.configure(directory, name, String.join(",", members)));
        var options = files.stream().flatMap(file -> Stream.of("-c", file.toString()));
        assertThat(Main.run(Stream.concat(Stream.of("format"), options).toArray(String[]::new)))
                .isZero();
        for (var file : files) nodes.add(new AgingNode(file));
        for (var node : nodes) Awaitility.await().atMost(TIMEOUT).until(node::isReady);
    }

    @AfterEach
    void stop() throws IOException {
        for (var node : nodes) node.close();
    }

    @Test
    void the_heap_stays_flat_while_retention_kept_files_merges_and_scrapes_go_round() throws Exception {
        try (var client = RemotingClient.connect(nodes.getFirst().brokerAddress(), TIMEOUT, CallerIdentity.ANONYMOUS)) {
            createTopic(client, "plain", "");
            createTopic(client, "kept", "+reserve.time=720,+reserve.size=8MiB");
            long youngBytes = liveHeapAfter(ROUNDS / 3, client);
            for (int thirds = 2; thirds <= 3; thirds++)
                assertThat(liveHeapAfter(ROUNDS * thirds / 3, client))
                        .as("live heap of all nodes")
                        .isLessThan(youngBytes + MAX_GROWTH_BYTES);
        }
        for (var node : nodes)
            assertThat(node.scrape().get("trijet_storage_kept_bytes"))
                    .as("kept files expire too")
                    .isBetween(1.0, 32.0 * (1 << 20));
    }

    /// Applies load until every metric has gone round `count` times. Returns the smallest live heap of the last
    /// five rounds, which excludes the buffers of a merge or copy in progress.
    private long liveHeapAfter(int count, RemotingClient client) throws Exception {
        long minBytes = Long.MAX_VALUE;
        for (int round = completedRounds() + 1; round <= count; round++) {
            awaitRound(round, client);
            if (count - round == 4) printLargestClasses();
            if (count - round < 5) minBytes = Math.min(minBytes, liveHeapBytes());
        }
        System.out.println("live heap " + (minBytes >> 10) + " KiB after " + rounds);
        return minBytes;
    }

    private void awaitRound(int round, RemotingClient client) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(STEP_INTERVAL)
                .untilAsserted(() -> {
                    sendAndConsume(client);
                    countRounds();
                    assertThat(completedRounds()).as("the least of %s", rounds).isGreaterThanOrEqualTo(round);
                });
    }

    private int completedRounds() {
        return rounds.isEmpty() ? 0 : Collections.min(rounds.values());
    }

    private void countRounds() throws IOException, InterruptedException {
        double lagAge = 0;
        for (var node : nodes) {
            var metrics = node.scrape();
            for (var cycle : CYCLES) observe(node.name() + " " + cycle, metrics.getOrDefault(cycle, 0.0));
            lagAge += metrics.getOrDefault(LAG_AGE, 0.0);
        }
        observe(LAG_AGE, lagAge);
    }

    private void observe(String series, double value) {
        var last = lastValues.put(series, value);
        rounds.merge(series, last == null || last == value ? 0 : 1, Integer::sum);
    }

    /// Prints the top of the heap's class histogram, so that the log of a failed run shows what has grown.
    private static void printLargestClasses() throws JMException {
        var histogram = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        histogram.toString().lines().limit(100).forEach(System.out::println);
    }

    private long liveHeapBytes() throws IOException, InterruptedException {
        System.gc();
        return Objects.requireNonNull(nodes.getFirst().scrape().get("jvm_memory_pool_collection_used_bytes"))
                .longValue();
    }

    private static void createTopic(RemotingClient client, String topic, String attributes) throws IOException {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("readQueueNums", QUEUES)
                .add("writeQueueNums", QUEUES)
                .add("perm", Permission.READ_WRITE)
                .add("attributes", attributes);
        require(client.call(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build()));
    }

    /// Sends half a segment of messages with unique keys, and has a lagging group read the oldest of one queue.
    private void sendAndConsume(RemotingClient client) throws IOException {
        for (int i = 0; i < 33; i++, sentCount++) {
            var fields = queue(sentCount % 3 == 0 ? "kept" : "plain")
                    .add("producerGroup", "p")
                    .add("defaultTopic", "TBW102")
                    .add("defaultTopicQueueNums", QUEUES)
                    .add("sysFlag", 0)
                    .add("bornTimestamp", 1)
                    .add("flag", 0)
                    .add("properties", "KEYS\u0001k" + sentCount + "\u0002");
            require(client.call(RequestCode.SEND_MESSAGE, fields.build(), BODY));
        }
        var range = client.call(RequestCode.GET_MIN_OFFSET, queue("kept").build());
        require(range);
        var oldest = String.valueOf(range.fields().get("offset"));
        var pull = queue("kept")
                .add("consumerGroup", "g")
                .add("queueOffset", oldest)
                .add("commitOffset", oldest)
                .add("maxMsgNums", 4)
                .add("sysFlag", 4)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", "*")
                .add("subVersion", 0)
                .build();
        require(client.call(RequestCode.UPDATE_CONSUMER_OFFSET, pull));
        require(
                client.call(RequestCode.PULL_MESSAGE, pull),
                ResponseCode.PULL_NOT_FOUND,
                ResponseCode.PULL_RETRY_IMMEDIATELY,
                ResponseCode.PULL_OFFSET_MOVED);
    }

    private Fields.Builder queue(String topic) {
        return Fields.builder().add("topic", topic).add("queueId", sentCount % QUEUES);
    }

    /// Throws unless the response is a success or has one of these codes. `awaitRound` would retry a failed
    /// assertion.
    private static void require(Frame response, Integer... otherCodes) throws IOException {
        if (response.code() != ResponseCode.SUCCESS && !List.of(otherCodes).contains(response.code()))
            throw new IOException("code " + response.code() + ": " + response.remark());
    }
}
