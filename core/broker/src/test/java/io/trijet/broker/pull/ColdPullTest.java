// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.SimulatedPageCache;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pulls of messages that are not in the page cache. A read that blocks the lane fails the test.
final class ColdPullTest {
    private static final String PADDING = " ".repeat(1000);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.SINGLE, 1, settings -> settings.with(new IndexConfig(200, 1 << 30)));
    private final ConsumerWorld.Node node = world.leader();
    private final SimulatedPageCache cache = node.machine.disk().pageCache();
    private final ClientLine line = world.connect();

    ColdPullTest() {
        world.createTopic("T", 4);
    }

    /// Sends numbered messages to queue 0, of which every tenth is tagged `rare`, with a gap after each.
    private void send(int count, int gapBytes) {
        for (int i = 0; i < count; i++) {
            world.send("T", 0, i + PADDING, "TAGS\u0001" + (i % 10 == 9 ? "rare" : "usual") + "\u0002");
            if (gapBytes > 0) world.send("T", 1, "x".repeat(gapBytes));
        }
    }

    private void evict(long readNanos) {
        world.settle();
        cache.coldReadTakes(readNanos);
        cache.evictAll();
    }

    private static Fields.Builder shortPoll(long offset) {
        return Fields.builder().addAll(ConsumerWorld.pull("g", "T", 0, offset, PullSysFlag.SUBSCRIPTION, 0, "*", 1));
    }

    private static Fields.Builder filtered(long offset, String expression) {
        return shortPoll(offset)
                .add("subscription", expression)
                .add("expressionType", expression.contains("=") ? "SQL92" : "TAG");
    }

    private Frame ask(Fields.Builder pull) {
        return world.ask(node, line, RequestCode.PULL_MESSAGE, pull.build());
    }

    private int post(Fields.Builder pull) {
        return world.post(node, line, RequestCode.PULL_MESSAGE, pull.build());
    }

    private List<Long> readUpTo(long end, String expression, Runnable afterEach) {
        var offsets = new ArrayList<Long>();
        for (long next = 0; next < end; afterEach.run()) {
            var answer = ask(filtered(next, expression));
            assertThat(answer.code()).as(answer.remark()).isZero();
            messages(answer).forEach(message -> offsets.add(message.queueOffset()));
            next = number(answer, "nextBeginOffset");
        }
        return offsets;
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "rare", "TAGS = 'rare'"})
    void short_polls_get_the_same_messages_as_from_the_cache(String expression) {
        send(450, 0);
        evict(MILLI);
        var cold = readUpTo(450, expression, cache::evictAll);
        cache.coldReadTakes(0);
        assertThat(cold).isEqualTo(readUpTo(450, expression, () -> {}));
    }

    @Test
    void a_response_ends_before_its_first_cold_message() {
        send(30, 0);
        evict(MILLI);
        ask(shortPoll(9).add("maxMsgNums", 1));
        var answer = ask(filtered(0, "rare"));
        assertThat(bodies(answer)).containsExactly(9 + PADDING);
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(19);
    }

    @Test
    void sparse_messages_are_loaded_in_parallel_and_delay_no_send_or_cached_pull() {
        send(32, 20_000);
        evict(400 * MILLI);
        int pull = post(shortPoll(0));
        world.send("T", 2, "new");
        assertThat(cache.loadCount()).isGreaterThanOrEqualTo(32);
        world.send("T", 3, PADDING);
        world.send("T", 3, "cached");
        assertThat(bodies(ask(shortPoll(1).add("queueId", 3)))).containsExactly("cached");
        assertThat(line.answer(pull)).isEmpty();
        world.world.runFor(3 * SECOND);
        assertThat(bodies(line.answer(pull).orElseThrow())).hasSize(32);
    }

    @Test
    void only_a_dense_backlog_is_read_ahead() {
        send(190, 0);
        evict(MILLI);
        assertThat(readUpTo(190, "*", () -> {})).hasSize(190);
        assertThat(cache.loadCount()).isLessThan(40);
        assertThat(ColdBatch.readAheadBytes(32, 32_000, 32_000_000, false)).isZero();
    }

    @Test
    void a_group_with_many_cold_pulls_takes_turns_with_another() {
        send(64, 20_000);
        evict(10 * MILLI);
        for (int i = 0; i < 40; i++) post(shortPoll(0));
        ask(shortPoll(32).add("consumerGroup", "other"));
        assertThat(line.answered()).hasSizeLessThan(20);
    }

    /// Posts many more cold pulls than can start their loads, and returns the memory that they take.
    private long postQueuedPulls() {
        send(190, 20_000);
        evict(MILLI);
        for (int offset = 0; offset < 190; offset += 32) ask(shortPoll(offset).add("maxMsgNums", 1));
        cache.coldReadTakes(SECOND);
        for (int i = 0; i < 400; i++) post(shortPoll(1 + i % 5 * 32));
        world.world.runFor(100 * MILLI);
        return node.machine.environment().memory().usedBytes(MemoryShare.POLLS);
    }

    @Test
    void the_cold_pulls_of_a_closed_connection_are_dropped_with_their_queued_loads() {
        long usedBytes = postQueuedPulls();

        line.hangUp();
        world.world.runFor(100 * MILLI);

        assertThat(node.machine.environment().memory().usedBytes(MemoryShare.POLLS))
                .isLessThan(usedBytes / 20);
    }

    @Test
    void a_cold_pull_ends_when_its_client_times_out() {
        send(3, 0);
        evict(20 * SECOND);
        int pull = post(shortPoll(0));

        world.world.runFor(9 * SECOND);
        assertThat(line.answer(pull)).isEmpty();
        world.world.runFor(2 * SECOND);

        var answer = line.answer(pull).orElseThrow();
        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(answer, "nextBeginOffset")).isZero();
    }

    @Test
    void a_consumer_that_pulls_again_keeps_its_turn_at_a_slow_disk() {
        send(96, 20_000);
        evict(MILLI);
        for (int offset = 0; offset < 96; offset += 32) ask(shortPoll(offset).add("maxMsgNums", 1));
        cache.coldReadTakes(7 * SECOND);
        // Five batches take all the reads that may be in flight.
        for (int i = 0; i < 5; i++) post(shortPoll(1));
        int first = post(shortPoll(65));
        world.world.runFor(9 * SECOND);
        post(Fields.builder().addAll(ConsumerWorld.pull("g", "T", 0, 33, 6, 20_000, "*", 1)));
        world.world.runFor(2 * SECOND);
        var answer = line.answer(first).orElseThrow();
        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);

        for (int i = 0; i < 20 && answer.code() == ResponseCode.PULL_RETRY_IMMEDIATELY; i++)
            answer = ask(shortPoll(65));

        assertThat(bodies(answer)).startsWith(65 + PADDING);
        int later = post(shortPoll(33));
        world.world.runFor(MILLI);
        assertThat(line.answer(later))
                .as("the messages that were requested later")
                .isEmpty();
    }

    @Test
    void a_shard_that_closes_ends_its_waiting_pulls_and_releases_their_memory() {
        postQueuedPulls();
        post(Fields.builder().addAll(ConsumerWorld.pull("g", "T", 2, 0, 6, 15_000, "*", 1)));
        world.world.runFor(MILLI);
        var budget = node.machine.environment().memory();

        node.broker().close();
        world.world.runFor(MILLI);

        assertThat(budget.usedBytes(MemoryShare.POLLS)).isZero();
    }

    @Test
    void a_slow_filter_reports_its_progress() {
        send(290, 20_000);
        evict(400 * MILLI);
        var answer = ask(filtered(0, "TAGS = 'none'"));
        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(answer, "nextBeginOffset")).isBetween(1L, 200L);
    }

    @Test
    void a_long_expression_ends_a_step_early() {
        world.sendBatch("T", 0, "a", "b", "c");
        assertThat(bodies(ask(filtered(0, "a IS NULL OR a = '" + "x".repeat(9000) + "'"))))
                .containsExactly("a");
    }

    @Test
    void waiting_pulls_are_bounded_by_the_memory_budget() {
        send(32, 0);
        evict(MILLI);
        var budget = node.machine.environment().memory();
        long limit = budget.limitBytes(MemoryShare.POLLS);
        budget.open(MemoryHolder.RECEIVES).reserve(limit);
        var pulls = IntStream.range(0, 100).mapToObj(_ -> post(shortPoll(0))).toList();
        world.settle();
        assertThat(pulls)
                .map(pull -> line.answer(pull).orElseThrow().code())
                .containsOnly(ResponseCode.SUCCESS, ResponseCode.POLLING_FULL);
        assertThat(budget.usedBytes(MemoryShare.POLLS)).isEqualTo(limit);
    }

    @Test
    void a_node_that_shuts_down_responds_without_waiting_for_the_load() {
        send(3, 0);
        evict(20 * SECOND);
        int pull = post(shortPoll(0));
        world.world.runFor(MILLI);
        node.broker().drain(() -> {});
        world.world.runFor(40 * SECOND);
        var answer = line.answer(pull).orElseThrow();
        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(answer, "nextBeginOffset")).isZero();
    }

    @Test
    void a_cold_message_is_sent_back() {
        send(3, 0);
        var message = messages(ask(shortPoll(0))).getFirst();
        evict(MILLI);
        SmallLog.sendBack(world, message, -1);
        assertThat(node.count(BrokerMetric.MESSAGES_DEAD)).isEqualTo(1);
    }
}
