// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.retry.Redrive;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.SimulatedPageCache;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Lookups on a cold disk whose indexes have as many files as those of a log of terabytes.
final class ManyIndexFilesTest {
    private static final int FILES = 150;

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings.with(new IndexConfig(2, 1 << 18)));
    private final ConsumerWorld.Node node = world.leader();
    private final SimulatedPageCache cache = node.machine.disk().pageCache();
    private final ClientLine line = world.connect();
    private final long dueMillis = node.machine.clock().wallMillis() + 3_600_000;
    private final Frame delayed;

    ManyIndexFilesTest() {
        // No files are merged.
        var sizes = Map.of("MergeRule.FANOUT", 1000, "EntryCache.SLOTS", 2);
        node.machine.tuning(size -> sizes.getOrDefault(size.name(), size.standard()));
        node.kill();
        node.start();
        world.settle();
        world.createTopic("T", 1);
        delayed = sendDelayed("first");
        sendDelayed("second");
        for (int i = 0; i < FILES; i++) {
            world.send("T", 0, "m" + i, "TAGS\u0001t" + i % 50 + "\u0002KEYS\u0001a" + i + " b" + i + "\u0002");
            world.world.runFor(50 * MILLI);
        }
        world.settle();
        cache.coldReadTakes(MILLI);
        cache.evictAll();
    }

    private Frame sendDelayed(String id) {
        return world.send("T", 0, id, "UNIQ_KEY\u0001" + id + "\u0002TIMER_DELIVER_MS\u0001" + dueMillis + "\u0002");
    }

    private String delayed(String field) {
        return Objects.requireNonNull(delayed.fields().get(field));
    }

    private int postRecall() {
        var fields = Fields.of("producerGroup", "p", "topic", "T", "recallHandle", delayed("recallHandle"));
        return world.post(node, line, RequestCode.RECALL_MESSAGE, fields);
    }

    @Test
    void key_searches_within_the_log_are_exempt_from_the_limit_of_concurrent_searches() {
        var fields = Fields.of(
                "topic", "T", "key", "a0", "maxNum", "9", "beginTimestamp", "0", "endTimestamp", "" + Long.MAX_VALUE);
        cache.coldReadTakes(0);
        var opaques = Stream.generate(() -> world.post(node, line, RequestCode.QUERY_MESSAGE, fields))
                .limit(40)
                .toList();
        world.settle();
        assertThat(opaques)
                .map(opaque -> line.answer(opaque).orElseThrow().code())
                .containsOnly(0);
    }

    private Frame awaitUnderEviction(int opaque) {
        for (int i = 0; i < 100; i++) {
            cache.evictAll();
            world.world.runFor(8 * MILLI);
        }
        assertThat(line.answer(opaque)).isPresent();
        return line.answer(opaque).orElseThrow();
    }

    @Test
    void a_recall_ends_although_the_cache_never_holds_all_index_files() {
        assertThat(awaitUnderEviction(postRecall()).code()).isZero();
    }

    @Test
    void a_search_by_tag_ends_under_repeated_eviction() {
        var fields = Fields.builder()
                .addAll(Fields.of("topic", "T", "key", "t7", "indexType", "T", "maxNum", "9"))
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE);

        var response = awaitUnderEviction(world.post(node, line, RequestCode.QUERY_MESSAGE, fields.build()));

        assertThat(ConsumerWorld.bodies(response)).containsExactlyInAnyOrder("m7", "m57", "m107");
    }

    @Test
    void a_consume_queue_is_listed_in_full_under_repeated_eviction() {
        var fields = Fields.of("topic", "T", "queueId", "0", "index", "0", "count", "1000");

        var cold = awaitUnderEviction(world.post(node, line, RequestCode.QUERY_CONSUME_QUEUE, fields));

        cache.coldReadTakes(0);
        var cached = world.ask(node, line, RequestCode.QUERY_CONSUME_QUEUE, fields);
        assertThat(ConsumerWorld.text(cold.body())).isEqualTo(ConsumerWorld.text(cached.body()));
    }

    @Test
    void a_recall_cancels_a_copy_that_is_stored_during_its_search() {
        cache.coldReadTakes(50 * MILLI);
        int opaque = postRecall();
        world.world.runFor(10 * MILLI);
        sendDelayed("first");
        assertThat(line.answer(opaque)).isEmpty();
        world.world.runFor(10 * SECOND);
        assertThat(node.machine.meter().gauge(BrokerMetric.DELAYED_PENDING)).isOne();
    }

    @Test
    void a_redrive_loads_no_index_file_that_is_older_than_its_dead_letter() {
        world.heartbeat(node, line, "c", "g", "T", "*");
        world.send("U", 0, "dead", "UNIQ_KEY\u0001dead\u0002");
        SmallLog.sendBack(world, SmallLog.oldest(world, "U").getFirst(), -1);
        var letter = SmallLog.oldest(world, "%DLQ%g").getFirst();
        var redrive = new Redrive("g", letter.offsetMessageId(), letter, letter.physicalOffset());
        var fields = RequestEncoder.frame(redrive.content(), redrive.header()).fields();
        long loadCount = cache.loadCount();
        assertThat(world.ask(node, line, RequestCode.SEND_MESSAGE_V2, fields, letter.body())
                        .code())
                .isZero();
        assertThat(cache.loadCount() - loadCount).isLessThan(10);
    }

    @Test
    void a_cold_timer_is_reported_as_waiting() {
        var request = new ConsoleRequest.DescribeMessageProgress(
                "g", Names.TIMER_TOPIC, 0, 0, MessageId.parse(delayed("msgId")).position(), dueMillis);
        var results = new ArrayList<Result>();
        node.broker().requests().submitTo(node.machine.id(), ConsumerWorld.SHARD, request, results::add);
        world.settle();
        assertThat(request.outcome(results.getFirst()).value().orElseThrow().stage())
                .isEqualTo(MessageProgress.Stage.WAITING);
        assertThat(cache.loadCount()).isPositive();
    }

    @Test
    void message_sizes_are_sampled_from_cold_index_files() {
        var sizes = node.broker().view(ConsumerWorld.SHARD).orElseThrow().messageBytes();
        assertThat(sizes.get()).isEmpty();
        world.world.runFor(3 * SECOND);
        assertThat(sizes.get().get("T")).isBetween(100, 300);
        assertThat(cache.loadCount()).isPositive();
    }
}
