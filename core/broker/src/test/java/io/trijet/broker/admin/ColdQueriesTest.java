// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.WaitingCaller;
import io.trijet.broker.log.BackupPiece;
import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePlace;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.QueryCaller;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.RequestSteps;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.SimulatedPageCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Queries for data that is not in the page cache. The simulated disk fails a test in which a lane waits for it.
final class ColdQueriesTest {
    private static final int QUEUES = 40;

    private ConsumerWorld world = filled(ReplicationMode.SINGLE, 1);
    private ConsumerWorld.Node node = world.leader();
    private ClientLine line = world.connect();

    /// Returns a cluster with five messages in each queue, and 200 in the first.
    private static ConsumerWorld filled(ReplicationMode mode, int nodeCount) {
        var world = ConsumerWorld.configured(mode, nodeCount, settings -> settings.with(new IndexConfig(100, 1 << 18)));
        world.createTopic("T", QUEUES);
        for (int i = 0; i < 395; i++) {
            world.send(
                    "T",
                    i < 5 * QUEUES ? i % QUEUES : 0,
                    i + "x".repeat(1000),
                    "TAGS\u0001t" + i % 7 + "\u0002KEYS\u0001k" + i % 9 + "\u0002");
            world.world.runFor(2 * MILLI);
        }
        world.heartbeat(world.leader(), world.connect(), "c", "g", "T", "*");
        world.settle();
        return world;
    }

    private SimulatedPageCache evict(long readNanos) {
        var cache = node.machine.disk().pageCache();
        cache.coldReadTakes(readNanos);
        cache.evictAll();
        return cache;
    }

    private Frame ask(int code, Fields fields) {
        var answer = world.ask(node, line, code, fields);
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    private <T> T query(Consumer<QueryCaller<T>> start) {
        var results = new ArrayList<T>();
        start.accept(results::add);
        world.world.runUntil(() -> !results.isEmpty(), 30 * SECOND);
        return results.getFirst();
    }

    private List<StoredMessage> page(QueuePage.Start start, boolean isBackwards) {
        QueuePage page = query(caller -> node.broker()
                .queuePage(SHARD, new QueuePage.Range(new QueueKey("T", 0), start, isBackwards, 50), caller));
        return page.messages().stream()
                .map(bytes -> MessageCodec.decode(bytes, 0))
                .toList();
    }

    private StoredMessage message(long queueOffset) {
        return page(new QueuePage.Start.Offset(queueOffset), false).getFirst();
    }

    private static Fields search(long millis) {
        return Fields.of("topic", "T", "queueId", "0", "timestamp", "" + millis);
    }

    private static Fields reset(long millis) {
        return Fields.of("topic", "T", "group", "g", "timestamp", "" + millis);
    }

    private static Fields byIndex(String type, String key) {
        return Fields.builder()
                .add("topic", "T")
                .add("key", key)
                .add("indexType", type)
                .add("maxNum", 64)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE - 1)
                .build();
    }

    private <T> void assertSameWhenCold(Supplier<T> query) {
        node.machine.disk().pageCache().coldReadTakes(0);
        var cached = query.get();
        var cache = evict(MILLI);
        long loadCount = cache.loadCount();
        assertThat(query.get()).isEqualTo(cached);
        assertThat(cache.loadCount()).isGreaterThan(loadCount);
        assertThat(budget().usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    private void assertSameWhenCold(int code, Fields fields) {
        assertSameWhenCold(() -> {
            var answer = ask(code, fields);
            return answer.fields() + ConsumerWorld.text(answer.body()).replaceAll("(delayTime|Tps)\":[0-9.]+", "");
        });
    }

    @Test
    void a_search_by_tag_is_charged_for_each_queue_while_it_waits() {
        world.createTopic("T", 1000);
        world.settle();
        evict(10 * MILLI);
        var peak = new long[1];
        world.world.observe(MILLI, () -> peak[0] = Math.max(peak[0], budget().usedBytes(MemoryShare.REQUESTS)));
        ask(RequestCode.QUERY_MESSAGE, byIndex("T", "t1"));
        assertThat(peak[0]).isGreaterThan(1000 * 200);
    }

    private MemoryBudget budget() {
        return node.broker().parts().environment().memory();
    }

    @Test
    void a_tool_gets_the_same_responses_from_a_cold_disk() {
        var message = message(3);
        assertSameWhenCold(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, search(message.storeTimestamp()));
        assertSameWhenCold(RequestCode.GET_EARLIEST_MSG_STORETIME, search(0));
        assertSameWhenCold(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset(message.storeTimestamp()));
        assertSameWhenCold(RequestCode.GET_CONSUME_STATS, Fields.of("consumerGroup", "g"));
        assertSameWhenCold(RequestCode.GET_BROKER_CONSUME_STATS, Fields.NONE);
        assertSameWhenCold(RequestCode.QUERY_CONSUME_TIME_SPAN, Fields.of("group", "g", "topic", "T"));
        assertSameWhenCold(
                RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", "T", TopicStats.ESTIMATED_BYTES_FIELD, "true"));
        assertSameWhenCold(RequestCode.QUERY_MESSAGE, byIndex("K", "k1"));
        assertSameWhenCold(RequestCode.QUERY_MESSAGE, byIndex("T", "t1"));
        assertSameWhenCold(RequestCode.VIEW_MESSAGE_BY_ID, Fields.of("offset", "" + message.physicalOffset()));
        world.send("T", 0, "delayed", "DELAY\u000118\u0002");
        for (var key : List.of("earliestMessageTimeStamp", "scheduleMessageOffset_18"))
            assertSameWhenCold(() -> Objects.requireNonNull(
                    KvTable.fromJson(Json.read(ask(RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE)
                                    .body()))
                            .table()
                            .get(key)));
    }

    @Test
    void the_http_api_gets_the_same_results_from_a_cold_disk() {
        var start = new QueuePage.Start.Time(message(100).storeTimestamp());
        for (boolean isBackwards : List.of(false, true))
            assertSameWhenCold(() ->
                    page(start, isBackwards).stream().map(ConsumerWorld::text).toList());
        assertSameWhenCold(() -> {
            BackupPiece piece = query(caller -> node.broker().backupPiece(SHARD, 0, caller));
            return ConsumerWorld.text(piece.records());
        });
        assertSameWhenCold(() -> {
            var caller = new WaitingCaller();
            node.broker().checksum(SHARD, 0, Long.MAX_VALUE, caller);
            world.settle();
            return caller.answer().orElseThrow();
        });
    }

    @Test
    void index_entries_are_loaded_for_lags_and_queue_listings() {
        var places = IntStream.range(0, QUEUES)
                .mapToObj(id -> new QueuePlace(new QueueKey("T", id), 1))
                .toList();
        evict(MILLI);
        ask(RequestCode.QUERY_CONSUME_QUEUE, Fields.of("topic", "T", "queueId", "0", "index", "0", "count", "200"));
        evict(MILLI);
        List<Long> positions = query(caller -> node.broker().positions(SHARD, places, caller));
        assertThat(positions).hasSize(QUEUES).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void a_search_by_time_ends_although_the_cache_never_holds_all_its_messages() {
        int opaque = world.post(
                node,
                line,
                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                search(message(77).storeTimestamp()));
        for (int i = 0; i < 30; i++) {
            evict(MILLI);
            world.world.runFor(8 * MILLI);
        }
        assertThat(ConsumerWorld.number(line.answer(opaque).orElseThrow(), "offset"))
                .isEqualTo(77);
    }

    @Test
    void a_reset_loads_its_queues_in_parallel_and_does_not_undo_a_later_one() {
        var cache = evict(100 * MILLI);
        int earlier = world.post(node, line, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset(0));
        ask(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset(-1));
        assertThat(cache.loadCount()).isGreaterThanOrEqualTo(32);
        world.world.runFor(20 * SECOND);
        assertThat(line.answer(earlier).orElseThrow().remark()).contains("overtaken");
        var committed =
                ask(RequestCode.QUERY_CONSUMER_OFFSET, Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0"));
        assertThat(ConsumerWorld.number(committed, "offset")).isEqualTo(200);
    }

    @Test
    void a_reset_is_rejected_if_queues_are_added_while_it_searches() {
        evict(100 * MILLI);
        int opaque = world.post(node, line, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset(0));
        world.createTopic("T", QUEUES + 1);
        world.world.runFor(20 * SECOND);
        assertThat(line.answer(opaque).orElseThrow().remark()).contains("queues changed");
    }

    @Test
    void a_waiting_reset_follows_the_leadership() {
        world = filled(ReplicationMode.RAFT, 3);
        node = world.leader();
        line = world.connect();
        var next = world.node(world.node(0).leads() ? 1 : 0);
        evict(100 * MILLI);
        int opaque = world.post(node, line, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset(0));
        node.broker().transfer(SHARD, next.machine.id(), _ -> {});
        world.world.runFor(10 * SECOND);
        assertThat(next.leads()).isTrue();
        assertThat(line.answer(opaque).orElseThrow().code()).isZero();
    }

    @Test
    void waiting_requests_are_limited_and_counted_until_the_node_closes() {
        evict(10 * MILLI);
        int max = RequestSteps.MAX_PAUSED.standard();
        var lines = Stream.generate(world::connect).limit(100).toList();
        for (int i = 0; i <= max; i++)
            world.post(node, lines.get(i % 100), RequestCode.GET_EARLIEST_MSG_STORETIME, search(0));
        world.world.runFor(MILLI);
        assertThat(lines.stream()
                        .flatMap(each -> each.answered().stream()
                                .map(opaque -> each.answer(opaque).orElseThrow().remark())))
                .singleElement()
                .asString()
                .contains("waiting for the disk");
        assertThat(budget().usedBytes(MemoryShare.REQUESTS)).isGreaterThan(600L * max);
        node.broker().close();
        world.world.runFor(20 * SECOND);
        assertThat(budget().usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void a_corrupt_message_fails_only_the_requests_that_read_it() {
        assertThat(node.rot("0xxxxxxxx")).isTrue();
        evict(MILLI);
        var times = world.ask(node, line, RequestCode.QUERY_CONSUME_TIME_SPAN, Fields.of("group", "g", "topic", "T"));
        assertThat(times.remark()).contains("cannot be read");
        assertThat(world.ask(node, line, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset(0))
                        .remark())
                .contains("cannot be read");
    }

    @Test
    void partial_results_may_not_exceed_the_memory_budget() {
        for (int i = 0; i < 30; i++) world.send("T", 0, "x".repeat(200_000), "KEYS\u0001large\u0002");
        world.settle();
        budget().open(MemoryHolder.HTTP_RESPONSES).set(budget().limitBytes(MemoryShare.REQUESTS));
        var cache = evict(MILLI);
        assertThat(world.ask(node, line, RequestCode.QUERY_MESSAGE, byIndex("K", "large"))
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);
        long loadCount = cache.loadCount();
        message(200);
        assertThat(cache.loadCount()).as("the oldest match was never loaded").isGreaterThan(loadCount);
    }
}
