// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.messages;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.SimulatedPageCache;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pops of messages that are not in the page cache. A read that blocks the lane fails the test.
final class ColdPopTest {
    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.SINGLE, 1, settings -> settings.with(new IndexConfig(100, 1 << 30)));
    private final SimulatedPageCache cache = world.leader().machine.disk().pageCache();
    private final PoppingClient client = new PoppingClient(world, "g");

    ColdPopTest() {
        world.createTopic("T", 2);
        world.createTopic("filler", 1);
        assertThat(client.popBodies("T")).isEmpty();
    }

    /// Sends a message that shares no page with another, and is too far from the next for read-ahead.
    private void send(String topic, int queueId, String body, String properties) {
        world.send("filler", 0, "x".repeat(10_000));
        world.send(topic, queueId, body, properties);
        world.send("filler", 0, "x".repeat(10_000));
    }

    /// Sends numbered messages to queue 0, of which every tenth is tagged `rare`.
    private void send(int count) {
        for (int i = 0; i < count; i++)
            send("T", 0, "" + i, "TAGS\u0001" + (i % 10 == 9 ? "rare" : "usual") + "\u0002");
    }

    private void evict(long readNanos) {
        world.settle();
        cache.coldReadTakes(readNanos);
        cache.evictAll();
    }

    private Fields.Builder request() {
        return client.request("T");
    }

    /// Returns each message as `BODY/EARLIER_ATTEMPTS`.
    private static List<String> shown(Frame popped) {
        return messages(popped).stream()
                .map(each -> ConsumerWorld.text(each) + "/" + each.reconsumeTimes())
                .toList();
    }

    private List<String> pop(Fields.Builder request) {
        return shown(client.pop(request));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "rare", "TAGS = 'rare'"})
    void short_polls_get_every_message_once_and_in_order(String expression) {
        send(150);
        evict(MILLI);
        var request = request().add("exp", expression).add("expType", expression.contains("=") ? "SQL92" : "TAG");
        var all = new ArrayList<String>();
        for (var popped = client.pop(request); popped.code() == 0; popped = client.pop(request)) {
            all.addAll(shown(popped));
            cache.evictAll();
            client.acknowledgeAll(popped);
        }
        assertThat(all)
                .isEqualTo(IntStream.range(0, 150)
                        .filter(i -> expression.equals("*") || i % 10 == 9)
                        .mapToObj(i -> i + "/0")
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_queue_that_spans_many_index_files_is_consumed_under_repeated_eviction(boolean isPull) {
        var sizes = Map.of("MergeRule.MAX_BYTES", 1310, "EntryCache.SLOTS", 1);
        world.leader().machine.tuning(size -> sizes.getOrDefault(size.name(), size.standard()));
        world.leader().restartWith(settings -> settings);
        world.settle();
        var sent = IntStream.range(0, 32).mapToObj(Integer::toString).toList();
        for (var body : sent) {
            world.send("T", 0, body);
            world.sendBatch("filler", 0, Collections.nCopies(100, "x").toArray(String[]::new));
            world.settle();
        }
        evict(10 * MILLI);
        evictEvery(150 * MILLI);

        var consumer = new PoppingClient(world, "g");
        var received = new ArrayList<String>();
        while (received.size() < sent.size()) {
            var pull = ConsumerWorld.pull("g", "T", 0, received.size(), PullSysFlag.SUBSCRIPTION, 0, "*", 1);
            var response = isPull
                    ? consumer.ask(RequestCode.PULL_MESSAGE, Fields.builder().addAll(pull))
                    : consumer.pop(request().add("pollTime", 15_000).add("invisibleTime", 600_000));
            assertThat(response.code()).as(response.remark()).isZero();
            received.addAll(ConsumerWorld.bodies(response));
        }

        assertThat(received).isEqualTo(sent);
    }

    private void evictEvery(long intervalNanos) {
        cache.evictAll();
        world.world.after(intervalNanos, () -> evictEvery(intervalNanos));
    }

    @Test
    void concurrent_pops_share_one_parallel_load() {
        send(32);
        evict(100 * MILLI);
        var pops = IntStream.range(0, 6)
                .mapToObj(_ -> client.post(request().add("maxMsgNums", 8)))
                .toList();
        world.world.runFor(10 * MILLI);
        assertThat(cache.loadCount()).isBetween(32L, 40L);
        world.settle();
        assertThat(pops)
                .map(pop -> client.line().answer(pop).orElseThrow().code())
                .containsExactly(0, 0, 0, 0, ResponseCode.POLLING_TIMEOUT, ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_cold_queue_does_not_hold_up_another() {
        send(1);
        evict(5 * SECOND);
        int waiting = client.post(request().add("pollTime", 15_000));
        send("T", 1, "cached", "");
        world.settle();
        assertThat(shown(client.line().answer(waiting).orElseThrow())).containsExactly("cached/0");
        assertThat(pop(request().add("pollTime", 15_000))).containsExactly("0/0");
    }

    @Test
    void a_pop_that_gives_up_or_disconnects_uses_up_no_attempt() {
        send(1);
        evict(8 * SECOND);
        var gone = new PoppingClient(world, "g");
        gone.post(request().add("pollTime", 15_000));
        assertThat(client.pop(request()).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(client.pop(request().add("pollTime", 2000)).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        gone.line().hangUp();
        world.world.runFor(12 * SECOND);
        assertThat(pop(request())).containsExactly("0/0");
        assertThat(world.leader().machine.environment().memory().usedBytes(MemoryShare.POLLS))
                .isZero();
    }

    @Test
    void a_pop_is_rejected_if_its_load_does_not_fit_into_memory() {
        send(32);
        evict(20 * SECOND);
        for (int i = 0; i < 40; i++) client.post(request().add("consumerGroup", "g" + i));
        world.settle();
        var budget = world.leader().machine.environment().memory();
        budget.open(MemoryHolder.RECEIVES).reserve(budget.limitBytes(MemoryShare.POLLS));
        long used = budget.usedBytes(MemoryShare.POLLS);
        assertThat(client.pop(request()).code()).isEqualTo(ResponseCode.POLLING_FULL);
        assertThat(budget.usedBytes(MemoryShare.POLLS)).isEqualTo(used);
    }

    @Test
    void a_pop_is_rejected_if_there_is_no_memory_to_wait_for_the_load_of_another() {
        send(1);
        evict(20 * SECOND);
        client.post(request());
        world.settle();
        var budget = world.leader().machine.environment().memory();
        budget.open(MemoryHolder.RECEIVES).reserve(budget.limitBytes(MemoryShare.POLLS));
        assertThat(client.pop(request()).code()).isEqualTo(ResponseCode.POLLING_FULL);
    }

    @Test
    void a_cached_message_does_not_overtake_a_cold_one_of_higher_priority() {
        world.createTopic("P", 2, "+message.type=PRIORITY");
        send("P", 1, "high", PropertyNames.PRIORITY + "\u00011\u0002");
        evict(MILLI);
        send("P", 0, "low", PropertyNames.PRIORITY + "\u00010\u0002");
        assertThat(client.popBodies("P")).containsExactly("high", "low");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_cold_redelivery_precedes_new_messages_and_counts_once(boolean isOrdered) {
        send(1);
        pop(request().add("order", isOrdered));
        client.fail();
        evict(MILLI);
        send("T", 0, "new", "");
        assertThat(pop(request().add("order", isOrdered))).containsExactly("0/1", "new/0");
    }

    @Test
    void a_repeated_ordered_pop_gets_all_its_messages_although_only_the_first_is_cached() {
        send(3);
        var ordered = request().add("order", true).add("attemptId", "one");
        var first = pop(ordered);
        client.post(request().add("order", true).add("attemptId", "two").add("pollTime", 15_000));
        evict(MILLI);
        var pull = ConsumerWorld.pull("other", "T", 0, 0, PullSysFlag.SUBSCRIPTION, 0, "*", 1);
        client.ask(RequestCode.PULL_MESSAGE, Fields.builder().addAll(pull).add("maxMsgNums", 1));
        assertThat(pop(ordered)).hasSize(3).isEqualTo(first);
    }

    @Test
    void a_cold_message_of_the_retry_topic_is_popped() {
        send(1);
        var popped = client.pop(request());
        client.acknowledgeAll(popped);
        SmallLog.sendBack(world, messages(popped).getFirst(), 1);
        client.fail();
        evict(MILLI);
        assertThat(pop(request())).containsExactly("0/1");
    }

    @Test
    void cold_messages_are_dead_lettered_in_order() {
        client.configure("\"retryMaxTimes\":0");
        send(20);
        var bodies = client.popBodies("T");
        client.fail();
        evict(10 * MILLI);
        assertThat(pop(request())).isEmpty();
        world.settle();
        assertThat(SmallLog.oldest(world, "%DLQ%g"))
                .map(each -> ConsumerWorld.text(each))
                .hasSize(20)
                .isEqualTo(bodies);
    }
}
