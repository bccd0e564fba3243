// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.number;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.name.Language;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.InternalConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The limits of one pull, and the memory of waiting ones.
final class PullLimitsTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node leader = world.leader();
    private final Leadership leadership = leadership();
    private final MemoryBudget memory = leader.broker().parts().environment().memory();
    private final ClientLine consumer = world.connect();

    @BeforeEach
    void subscribe() {
        world.createTopic("T", 1);
        world.heartbeat(leader, consumer, "c1", "g", "T", "*");
    }

    @AfterEach
    void there_was_no_election() {
        assertThat(leadership()).isEqualTo(leadership);
    }

    private void rewind(String group) {
        var reset = Fields.builder()
                .add("topic", "T")
                .add("group", group)
                .add("timestamp", 0)
                .add("isForce", true);
        assertThat(world.ask(leader, consumer, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset.build())
                        .code())
                .isEqualTo(ResponseCode.SUCCESS);
    }

    private Leadership leadership() {
        return leader.broker().view().shards().getFirst().replication().leadership();
    }

    private Frame pullAll(long queueOffset, String tags) {
        var fields = Fields.builder()
                .addAll(pull("g", "T", 0, queueOffset, 4, 0, tags, 1))
                .add("maxMsgNums", 1000)
                .add("maxMsgBytes", Integer.MAX_VALUE);
        return world.ask(leader, consumer, RequestCode.PULL_MESSAGE, fields.build());
    }

    private void sendBatch(int count) {
        world.sendBatch(
                "T", 0, IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new));
    }

    @Test
    @Tag("limit:max-pull-messages")
    void a_pull_returns_32_messages_and_the_next_one_the_rest() {
        sendBatch(33);
        var first = pullAll(0, "*");
        assertThat(bodies(first)).hasSize(32);
        assertThat(bodies(pullAll(number(first, "nextBeginOffset"), "*"))).containsExactly("32");
    }

    @Test
    @Tag("limit:max-pull-bytes")
    void a_pull_returns_256_kibibytes_or_one_larger_message() {
        world.send("T", 0, "x");
        int overhead = (int) pullAll(0, "*").body().byteSize() - 1;
        for (int bytes : new int[] {131_072, 131_072, 131_073, 262_145})
            world.send("T", 0, "x".repeat(bytes - overhead));
        assertThat(LongStream.rangeClosed(1, 4)
                        .map(at -> pullAll(at, "*").body().byteSize()))
                .containsExactly(262_144L, 131_072L, 131_073L, 262_145L);
    }

    @Test
    @Tag("limit:max-pull-scanned")
    void a_pull_scans_16384_messages_and_the_next_one_continues_there() {
        for (int i = 0; i < 16; i++) sendBatch(1024);
        world.send("T", 0, "wanted", "TAGS\u0001a\u0002");
        world.settle();
        assertThat(bodies(pullAll(1, "a"))).containsExactly("wanted");
        var cut = pullAll(0, "a");
        assertThat(cut.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(cut, "nextBeginOffset")).isEqualTo(16_384);
        assertThat(bodies(pullAll(16_384, "a"))).containsExactly("wanted");
    }

    @Test
    void waiting_pulls_are_charged_once_for_each_large_subscription_that_they_keep() {
        var tags = IntStream.range(0, 1_000).mapToObj(Integer::toString).collect(Collectors.joining("||"));
        long bytes = Subscription.ofTags("T", tags, 1).roughBytes();
        for (int version = 2; version < 5; version++) {
            var subscription = Subscription.ofTags("T", tags + "||v" + version, version);
            world.heartbeat(leader, consumer, "c1", "g", MessageModel.CLUSTERING, subscription);
            for (int i = 0; i < 2; i++)
                world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0, 2, 15_000, null, 1));
            world.world.runFor(MILLI);
        }

        assertThat(memory.usedBytes(MemoryShare.POLLS)).isBetween(3 * bytes, 4 * bytes);
        consumer.hangUp();
        world.settle();
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isZero();
    }

    /// Returns the memory for requests that is in use while a pull for the tag `a` gets its one message.
    private long usedByScan() {
        var fields = pull("g", "T", 0, 0, 4, 0, "a", 1);
        var frame = new Frame(
                HeaderEncoding.ROCKETMQ,
                RequestCode.PULL_MESSAGE,
                Language.JAVA,
                0,
                0,
                0,
                null,
                fields,
                Response.NO_BODY);
        var used = new ArrayList<Long>();
        var client = new InternalConnection(new Address("10.0.1.1", 1), Limits.DEFAULT, answer -> {
            if (bodies(answer.orElseThrow()).equals(List.of("wanted")))
                used.add(memory.usedBytes(MemoryShare.REQUESTS));
        });
        leader.lane().post(() -> leader.broker().handle(frame, client));
        world.settle();
        return used.getFirst();
    }

    @Test
    void a_scan_for_a_tag_is_charged_and_takes_smaller_batches_at_the_budget() {
        for (int i = 0; i < 4; i++) sendBatch(1024);
        world.send("T", 0, "wanted", "TAGS\u0001a\u0002");
        world.settle();

        assertThat(usedByScan()).isGreaterThan(100_000);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isZero();

        var producers = memory.open(MemoryHolder.HTTP_RESPONSES);
        producers.set(memory.limitBytes(MemoryShare.REQUESTS));
        assertThat(usedByScan()).isEqualTo(producers.heldBytes());
    }

    @Test
    @Tag("limit:max-waiting-pull-bytes")
    void with_a_large_heap_the_limit_for_bytes_is_below_the_budget() {
        var node = world.node(world.node(0).leads() ? 1 : 0);
        node.kill();
        node.machine.heap(1 << 30);
        node.start();
        world.settle();
        var large = Fields.builder()
                .addAll(pull("g", "T", 0, 0, 6, 15_000, "a=b OR ".repeat(2_300) + "a=b", 1))
                .add("expressionType", "SQL92")
                .build();
        for (int i = 0; i < 250; i++) world.post(node, consumer, RequestCode.PULL_MESSAGE, large);
        assertThat(world.ask(node, consumer, RequestCode.PULL_MESSAGE, large).remark())
                .contains("max-waiting-pull-bytes = 134217728");
    }

    @ParameterizedTest
    @ValueSource(strings = {"message", "timeout", "close"})
    void a_waiting_pull_is_counted_until_it_ends(String end) {
        world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0, 2, 3000, null, 1));
        world.world.runFor(MILLI);
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isPositive();
        switch (end) {
            case "message" -> world.send("T", 0, "hello");
            case "close" -> consumer.hangUp();
            default -> world.settle();
        }
        world.settle();
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pulls_that_wait_to_be_moved_are_limited_by_the_size_of_their_filters(boolean isReset) {
        world.send("T", 0, "hello");
        if (isReset) rewind("g");
        var broadcasting = world.connect();
        world.heartbeat(leader, broadcasting, "c2", "b", MessageModel.BROADCASTING, Subscription.ofTags("T", "*", 1));
        rewind("b");
        var producers = memory.open(MemoryHolder.HTTP_RESPONSES);
        producers.set(memory.limitBytes(MemoryShare.REQUESTS));
        var tags = IntStream.range(0, 5_000).mapToObj(Integer::toString).collect(Collectors.joining("||"));
        var misplaced = pull("g", "T", 0, isReset ? 1 : 9, 4, 0, tags, 1);
        var pulls = IntStream.range(0, 20)
                .mapToObj(_ -> world.post(leader, consumer, RequestCode.PULL_MESSAGE, misplaced))
                .toList();
        assertThat(world.ask(leader, broadcasting, RequestCode.PULL_MESSAGE, pull("b", "T", 0, 1))
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);
        world.settle();
        assertThat(world.ask(leader, broadcasting, RequestCode.PULL_MESSAGE, pull("b", "T", 0, 1))
                        .code())
                .as("the only move of a broadcasting consumer")
                .isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        world.settle();
        assertThat(pulls)
                .map(pull -> consumer.answer(pull).orElseThrow().code())
                .containsOnly(ResponseCode.PULL_OFFSET_MOVED, ResponseCode.SYSTEM_BUSY);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
    }

    @Test
    void at_the_budget_a_pull_cannot_wait_but_gets_the_messages_that_are_there() {
        memory.open(MemoryHolder.RECEIVES).set(memory.limitBytes(MemoryShare.POLLS));
        world.send("T", 0, "hello");
        assertThat(bodies(world.ask(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0))))
                .containsExactly("hello");
        var rejected = world.ask(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 1));
        assertThat(rejected.code()).isEqualTo(ResponseCode.POLLING_FULL);
        assertThat(rejected.remark()).contains("memory budget for polls");
    }

    @Test
    void long_polls_woken_by_a_large_message_are_served_in_several_steps() {
        var pulls = IntStream.range(0, 20)
                .map(_ -> world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0)))
                .toArray();
        world.settle();
        leader.machine.disk().readTakes(MILLI / 500);
        world.postSend(leader, world.connect(), "T", 0, "x".repeat(512 << 10), "");
        world.world.runUntil(() -> consumer.answer(pulls[0]).isPresent(), SECOND);
        assertThat(consumer.answer(pulls[19])).isEmpty();
        world.settle();
        for (int pull : pulls)
            assertThat(bodies(consumer.answer(pull).orElseThrow())).hasSize(1);
    }

    /// Each pull returns a few kilobytes, but verifies the whole batch, which is just too small to be read in parts.
    @Test
    void long_polls_woken_by_a_large_batch_are_served_in_several_steps() {
        var pulls = IntStream.range(0, 20)
                .map(_ -> world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0)))
                .toArray();
        world.settle();
        leader.machine.disk().readTakes(MILLI / 500);
        world.sendBatch(
                "T", 0, IntStream.range(0, 750).mapToObj(_ -> "x".repeat(500)).toArray(String[]::new));
        world.world.runUntil(() -> consumer.answer(pulls[0]).isPresent(), SECOND);
        assertThat(consumer.answer(pulls[19])).isEmpty();
        world.settle();
        for (int pull : pulls)
            assertThat(bodies(consumer.answer(pull).orElseThrow())).hasSize(32);
    }

    @Test
    void a_filter_picks_from_a_large_batch_in_short_pulls_and_skips_nothing() {
        var sent = IntStream.range(0, 64)
                .mapToObj(i -> (i % 2 == 0 ? "a" : "b") + i + "x".repeat(7000))
                .toList();
        world.sendBatch("T", 0, sent, body -> "TAGS\u0001" + body.charAt(0) + "\u0002");
        world.settle();
        assertThat(bodies(pullAll(0, "a"))).hasSize(32);

        leader.machine.disk().readTakes(MILLI / 500);
        var received = new ArrayList<String>();
        for (long offset = 0; offset < sent.size(); ) {
            var answer = pullAll(offset, "a");
            assertThat(bodies(answer)).hasSizeBetween(1, 8);
            received.addAll(bodies(answer));
            offset = number(answer, "nextBeginOffset");
        }
        assertThat(received)
                .isEqualTo(sent.stream().filter(body -> body.startsWith("a")).toList());
    }

    @Test
    void a_queue_with_many_waiting_pulls_does_not_hold_up_another() {
        world.createTopic("T", 2);
        var many = IntStream.range(0, 200)
                .map(_ -> world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0)))
                .toArray();
        int other = world.post(leader, consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 1, 0));
        world.settle();
        leader.machine.disk().readTakes(MILLI / 500);
        var producer = world.connect();
        world.postSend(leader, producer, "T", 0, "x".repeat(48 << 10), "");
        world.postSend(leader, producer, "T", 1, "hello", "");
        world.world.runUntil(() -> consumer.answer(other).isPresent(), SECOND);
        assertThat(bodies(consumer.answer(other).orElseThrow())).containsExactly("hello");
        assertThat(consumer.answer(many[199])).isEmpty();
        world.settle();
        for (int pull : many)
            assertThat(bodies(consumer.answer(pull).orElseThrow())).hasSize(1);
    }

    @Test
    void a_pull_that_asks_to_wait_forever_is_held() {
        var fields = Fields.builder()
                .addAll(pull("g", "T", 0, 0, 2, 3000, null, 1))
                .add("suspendTimeoutMillis", Long.MAX_VALUE);
        int waiting = world.post(leader, consumer, RequestCode.PULL_MESSAGE, fields.build());

        world.world.runFor(1000 * MILLI);

        assertThat(consumer.answer(waiting)).isEmpty();
    }
}
