// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.environment.MemoryBudget.DEFAULT_HEAP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.BatchAck;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.Collections;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default limits on requests in progress, reached at one instant by clients without backpressure. Where the
/// default heap holds less, the test reaches its budget, and then the limit on a larger heap.
@Tag("long")
final class RequestLimitsTest {
    private static final long LARGE_HEAP_BYTES = 1L << 30;
    private static final int LARGE_BYTES = 256 << 10;
    private static final MemorySegment SMALL = TestClient.bytes("x");
    /// Off the heap, as in a socket's buffer.
    private static final MemorySegment LARGE = Arena.ofAuto().allocate(LARGE_BYTES);
    private static final String BUDGET = "memory budget for requests";

    private enum Path {
        LEADER,
        OTHER_LOOP,
        FOLLOWER,
        NO_LEADER
    }

    @Test
    @Tag("limit:max-unacknowledged-count")
    void sends_beyond_the_count_or_the_budget_are_busy() {
        var small = flood(DEFAULT_HEAP_BYTES, Path.LEADER, 100_001, SMALL);
        assertThat(small.acknowledged).isBetween(50_000, 70_000);
        assertThat(small.busy).hasSize(100_001 - small.acknowledged).allMatch(why -> why.contains(BUDGET));

        assertThat(flood(LARGE_HEAP_BYTES, Path.LEADER, 100_001, SMALL).busy)
                .singleElement()
                .asString()
                .contains("too many sends");
    }

    @Test
    @Tag("limit:max-unacknowledged-bytes")
    void sends_beyond_the_bytes_are_busy() {
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.LEADER, 1024, LARGE).busy)
                .singleElement()
                .asString()
                .contains("too many sends");
    }

    @Test
    @Tag("limit:lane-limit")
    void requests_beyond_the_lanes_count_or_bytes_are_busy() {
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.OTHER_LOOP, 10_001, SMALL).busy)
                .hasSize(1);
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.OTHER_LOOP, 128, LARGE).busy).hasSize(1);
    }

    @Test
    @Tag("limit:max-forwarded")
    void a_request_beyond_the_forwarded_count_closes_its_connection() {
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.FOLLOWER, 10_001, SMALL).closes)
                .singleElement()
                .asString()
                .contains("max-forwarded = 10000");
    }

    @Test
    @Tag("limit:max-forwarded-bytes")
    void a_request_beyond_the_forwarded_bytes_or_the_budget_closes_its_connection() {
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.FOLLOWER, 256, LARGE).closes)
                .hasSizeBetween(40, 60)
                .allMatch(why -> why.contains(BUDGET));
        assertThat(flood(LARGE_HEAP_BYTES, Path.FOLLOWER, 256, LARGE).closes)
                .singleElement()
                .asString()
                .contains("max-forwarded-bytes");
    }

    @Test
    @Tag("limit:max-parked")
    void a_request_beyond_the_parked_count_closes_its_connection() {
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.NO_LEADER, 10_001, SMALL).closes)
                .singleElement()
                .asString()
                .contains("max-parked = 10000");
    }

    @Test
    @Tag("limit:max-parked-bytes")
    void a_request_beyond_the_parked_bytes_or_the_budget_closes_its_connection() {
        assertThat(flood(DEFAULT_HEAP_BYTES, Path.NO_LEADER, 257, LARGE).closes)
                .hasSizeBetween(40, 60)
                .allMatch(why -> why.contains(BUDGET));
        assertThat(flood(LARGE_HEAP_BYTES, Path.NO_LEADER, 257, LARGE).closes)
                .filteredOn(why -> why.contains("max-parked-bytes"))
                .hasSize(1);
    }

    @Test
    void forwarded_polls_leave_room_for_sends() {
        var cluster = FloodingClient.cluster(DEFAULT_HEAP_BYTES);
        var consumer = new TestClient(cluster, cluster.node(1));
        var pop = Fields.of(
                "consumerGroup",
                "workers",
                "topic",
                FloodingClient.TOPIC,
                "queueId",
                "1",
                "maxMsgNums",
                "1",
                "invisibleTime",
                "60000",
                "pollTime",
                "10000");
        for (int i = 0; i < 10_000; i++) consumer.send(RequestCode.POP_MESSAGE, pop);
        cluster.until(() -> cluster.node(1).count(BrokerMetric.REQUESTS_FORWARDED) >= 10_000);

        assertThat(new TestClient(cluster, cluster.node(1))
                        .sendMessage(FloodingClient.TOPIC, "x")
                        .code())
                .isZero();
        assertThat(consumer.isAnswered(1)).isFalse();
    }

    @Test
    void batches_of_acknowledgements_are_forwarded_at_the_budget() {
        var cluster = FloodingClient.cluster(DEFAULT_HEAP_BYTES);
        var consumer = new TestClient(cluster, cluster.node(1));
        cluster.node(1)
                .machine
                .environment()
                .memory()
                .open(MemoryHolder.HTTP_RESPONSES)
                .set(DEFAULT_HEAP_BYTES);
        var entry = new BatchAck.Entry("workers", FloodingClient.TOPIC, 0, 0, 1, BitSet.valueOf(new long[] {1}));
        var batch = new BatchAck(TestCluster.SHARD, Collections.nCopies(1024, entry)).encode();

        var sent = Stream.generate(() -> consumer.send(RequestCode.BATCH_ACK_MESSAGE, Fields.NONE, batch, 0))
                .limit(20)
                .toList();

        assertThat(sent).allMatch(number -> consumer.await(number).code() == 0);
    }

    /// Also asserts that exactly the acknowledged sends are stored, and that the cluster recovers.
    private static FloodingClient flood(long heapBytes, Path path, int count, MemorySegment body) {
        var cluster = FloodingClient.cluster(heapBytes);
        var node = cluster.node(path == Path.LEADER || path == Path.OTHER_LOOP ? 0 : 1);
        var leadership = node.shard().replication().leadership();
        if (path == Path.NO_LEADER) {
            cluster.node(0).kill();
            cluster.until(() -> node.shard().replication().leader().isEmpty());
        }
        var client = new FloodingClient(node, path == Path.OTHER_LOOP ? "other" : TestCluster.SHARD, Optional.empty());

        client.send(count, body, 0);

        cluster.until(client::isAnswered);
        assertThat(FloodingClient.stored(cluster)).isEqualTo(client.acknowledged);
        assertThat(new TestClient(cluster, node)
                        .sendMessage(FloodingClient.TOPIC, "after")
                        .code())
                .isZero();
        assertThat(node.machine.environment().memory().usedBytes(MemoryShare.REQUESTS))
                .isZero();
        if (path != Path.NO_LEADER)
            assertThat(node.shard().replication().leadership()).isEqualTo(leadership);
        return client;
    }
}
