// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.PendingReset;
import io.trijet.protocol.body.QueueOffsets;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.BrokerMetric;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Resets of a queue with ten messages, against the habits of the official clients. The consumer is connected to a
/// follower.
final class OffsetResetsTest {
    private static final MessageQueue QUEUE = new MessageQueue("T", ConsumerWorld.SHARD, 0);

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node node = IntStream.range(0, 3)
            .mapToObj(world::node)
            .filter(each -> !each.leads())
            .findFirst()
            .orElseThrow();
    private final ClientLine consumer = world.connect();
    private String group = "g";

    OffsetResetsTest() {
        world.createTopic("T", 1);
        for (int i = 0; i < 10; i++) world.send("T", 0, "m" + i);
        pass(5, () -> {});
    }

    /// Lets time pass while the consumer stays registered, and does something every five seconds.
    private void pass(int seconds, Runnable habit) {
        for (int passed = 0; passed < seconds; passed += 5) {
            world.heartbeat(node, consumer, "c1", group, "T", "*");
            world.world.runFor(5 * SECOND);
            habit.run();
        }
    }

    private Frame tryReset(long offset) {
        var fields = Fields.of("topic", "T", "group", group, "timestamp", "0", "queueId", "0", "offset", "" + offset);
        return world.ask(world.leader(), world.connect(), RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, fields);
    }

    private void reset(long offset) {
        assertThat(tryReset(offset).code()).isZero();
    }

    private Fields.Builder queue() {
        return Fields.builder().add("consumerGroup", group).add("topic", "T").add("queueId", 0);
    }

    private void commit(ClientLine line, long offset) {
        var fields = queue().add("commitOffset", offset).build();
        assertThat(world.ask(node, line, RequestCode.UPDATE_CONSUMER_OFFSET, fields)
                        .code())
                .isZero();
    }

    private long query(ClientLine line) {
        return number(world.ask(node, line, RequestCode.QUERY_CONSUMER_OFFSET, queue().build()), "offset");
    }

    private String pull(ClientLine line, long offset) {
        return pull(node, line, offset);
    }

    private String pull(ConsumerWorld.Node at, ClientLine line, long offset) {
        var fields = ConsumerWorld.pull(group, "T", 0, offset, PullSysFlag.SUBSCRIPTION, 0, "*", 1);
        var answer = world.ask(at, line, RequestCode.PULL_MESSAGE, fields);
        return (answer.code() == ResponseCode.PULL_OFFSET_MOVED ? "moved to " : "read to ")
                + number(answer, "nextBeginOffset");
    }

    private void follow(long from, long to) {
        assertThat(pull(consumer, from)).isEqualTo("moved to " + to);
        assertThat(pull(consumer, to)).isEqualTo("read to 10");
    }

    private long committed() {
        var answer = world.ask(
                world.leader(), world.connect(), RequestCode.GET_CONSUME_STATS, Fields.of("consumerGroup", group));
        return Objects.requireNonNull(
                        ConsumeStats.fromJson(Json.read(answer.body())).queues().get(QUEUE))
                .consumerOffset();
    }

    private List<String> pending() {
        var answer =
                world.ask(world.leader(), world.connect(), RequestCode.GET_ACCOUNTS, Fields.of("consumerGroup", group));
        return Accounts.fromJson(Json.read(answer.body())).resets().stream()
                .map(reset -> reset.reason().label())
                .toList();
    }

    private List<Frame> pushes() {
        return consumer.pushes().stream()
                .filter(push -> push.code() == RequestCode.RESET_CONSUMER_CLIENT_OFFSET)
                .toList();
    }

    private void setPaused(boolean isPaused) {
        var config = GroupConfig.named(group)
                .with(JsonObject.builder().put("consumeEnable", !isPaused).build());
        world.ask(
                world.leader(),
                world.connect(),
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                Fields.NONE,
                config.encode());
    }

    private void replaceLeader() {
        world.leader().kill();
        pass(5, () -> {});
    }

    @Test
    void a_lite_pull_consumers_old_offset_is_ignored_until_it_consumes_also_by_the_next_leader() {
        reset(10);
        follow(2, 10);
        pass(100, () -> {
            commit(consumer, 2);
            assertThat(pull(consumer, 10)).isEqualTo("read to 10");
        });
        assertThat(world.leader().count(BrokerMetric.RESET_COMMITS_IGNORED)).isEqualTo(20);
        replaceLeader();
        follow(10, 10);
        commit(consumer, 2);
        assertThat(committed()).isEqualTo(10);

        world.send("T", 0, "new");
        assertThat(pull(consumer, 10)).isEqualTo("read to 11");
        commit(consumer, 11);
        assertThat(committed()).isEqualTo(11);
    }

    @Test
    void a_move_is_repeated_until_the_consumer_follows_and_a_second_reset_replaces_the_first() {
        reset(8);
        assertThat(pull(consumer, 2)).isEqualTo("moved to 8");
        follow(2, 8);
        reset(4);
        commit(consumer, 8);
        commit(consumer, 10);
        assertThat(committed()).isEqualTo(4);
        follow(10, 4);
        commit(consumer, 6);
        assertThat(committed()).isEqualTo(6);
    }

    @Test
    void after_a_rewind_the_old_offset_counts_only_once_the_consumer_has_had_time_to_poll() {
        reset(0);
        follow(10, 0);
        commit(consumer, 10);
        commit(consumer, 10);
        assertThat(committed()).isZero();

        pass(30, () -> pull(consumer, 10));
        commit(consumer, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void a_stalled_consumer_that_has_fetched_past_its_old_offset_does_not_undo_a_rewind() {
        reset(0);
        follow(8, 0);
        pass(200, () -> {
            commit(consumer, 8);
            pull(consumer, 10);
        });
        assertThat(committed()).isZero();

        commit(consumer, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void a_stalled_consumer_does_not_undo_a_rewind_by_reconnecting() {
        reset(0);
        follow(8, 0);
        pass(40, () -> {
            commit(consumer, 8);
            pull(consumer, 10);
        });
        var reconnected = world.connect();
        commit(reconnected, 8);
        assertThat(pull(reconnected, 10)).isEqualTo("moved to 0");
    }

    @Test
    void a_stalled_consumer_does_not_undo_a_rewind_after_a_minute_without_requests() {
        reset(0);
        follow(8, 0);
        Runnable stall = () -> {
            pull(consumer, 10);
            commit(consumer, 8);
        };
        pass(40, stall);
        pass(60, () -> {});
        pass(70, stall);
        assertThat(committed()).isZero();
    }

    @Test
    void a_stalled_consumer_that_is_cut_off_soon_after_a_rewind_does_not_undo_it() {
        reset(0);
        follow(8, 0);
        commit(consumer, 8);
        pass(60, () -> {});
        pass(70, () -> {
            pull(consumer, 10);
            commit(consumer, 8);
        });
        assertThat(committed()).isZero();
    }

    @Test
    void a_new_owner_starts_at_once_and_the_previous_one_cannot_undo_the_reset() {
        reset(3);
        var next = world.connect();
        assertThat(pull(next, query(next))).isEqualTo("read to 10");
        commit(consumer, 9);
        assertThat(committed()).isEqualTo(3);
        commit(next, 4);
        commit(consumer, 9);
        assertThat(pull(world.leader(), consumer, 9)).isEqualTo("moved to 4");

        pass(65, () -> {});
        commit(consumer, 1);
        assertThat(committed()).as("the guard has ended").isEqualTo(1);
    }

    @Test
    void a_tool_that_copies_offsets_cannot_undo_a_pending_reset_and_is_admitted_after_it() {
        reset(3);
        var tool = world.connect();
        commit(tool, query(tool) + 5);
        assertThat(committed()).isEqualTo(3);
        follow(10, 3);
        commit(consumer, 3);
        commit(tool, query(tool) + 5);
        assertThat(committed()).isEqualTo(8);
    }

    @Test
    void a_reader_that_was_forgotten_repeats_from_the_new_offset() {
        reset(3);
        follow(10, 3);
        for (int i = 0; i < ResetGuard.MAX_READERS; i++) query(world.connect());
        follow(10, 3);
    }

    @Test
    void a_consumer_that_never_commits_is_not_rewound_by_the_next_leader() {
        reset(3);
        follow(10, 3);
        pass(70, () -> pull(consumer, 10));
        replaceLeader();
        assertThat(pull(consumer, 10)).isEqualTo("read to 10");
    }

    @Test
    void a_waiting_pull_is_moved_at_once_even_if_it_waits_at_the_new_offset() {
        int waiting =
                world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull(group, "T", 0, 10));
        world.settle();
        reset(10);
        world.settle();
        assertThat(consumer.answer(waiting).orElseThrow().code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
    }

    @Test
    void a_pull_that_waits_at_a_follower_gets_no_messages_after_a_reset() {
        int waiting = world.post(node, consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull(group, "T", 0, 10));
        world.settle();
        reset(3);
        world.send("T", 0, "new");
        world.settle();
        assertThat(consumer.answer(waiting).orElseThrow().code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    private ClientLine broadcast(ClientLine line, String client) {
        world.heartbeat(node, line, client, group, MessageModel.BROADCASTING, Subscription.ofTags("T", "*", 1));
        return line;
    }

    @Test
    void a_single_broadcasting_consumer_is_moved_once() {
        broadcast(consumer, "c1");
        world.settle();
        reset(3);
        assertThat(pending()).containsExactly("broadcasting");
        follow(10, 3);
        assertThat(pending()).isEmpty();
        assertThat(pull(world.connect(), 10)).isEqualTo("read to 10");
    }

    @Test
    void every_broadcasting_consumer_that_pulls_within_a_minute_is_moved_once() {
        group = "everyone";
        var lines = IntStream.rangeClosed(0, ResetGuard.MAX_READERS)
                .mapToObj(i -> broadcast(world.connect(), "b" + i))
                .toList();
        world.settle();
        long usedBytes = memory().usedBytes(MemoryShare.CLIENTS);
        reset(3);
        for (var line : lines) assertThat(pull(line, 10)).isEqualTo("moved to 3");
        for (var line : lines) assertThat(pull(line, 3)).isEqualTo("read to 10");
        world.world.runFor(40 * SECOND);
        commit(lines.getFirst(), query(lines.getFirst()));
        for (var line : lines) assertThat(pull(line, 10)).isEqualTo("read to 10");
        world.world.runFor(25 * SECOND);
        assertThat(pending()).isEmpty();
        assertThat(memory().usedBytes(MemoryShare.CLIENTS)).isEqualTo(usedBytes);
    }

    /// Runs a job that stores its own offset four times, on new connections, and returns how often it was rewound.
    private int rewindsOfJob(int pauseSeconds, boolean commits) {
        reset(3);
        int rewinds = 0;
        for (int run = 0; run < 4; run++) {
            var line = world.connect();
            if (pull(line, 10).equals("moved to 3")) {
                rewinds++;
                assertThat(pull(line, 3)).isEqualTo("read to 10");
            }
            if (commits) commit(line, 10);
            line.hangUp();
            world.world.runFor(pauseSeconds * SECOND);
        }
        assertThat(committed()).isEqualTo(commits ? 10 : 3);
        return rewinds;
    }

    @Test
    void a_frequent_short_job_with_its_own_offsets_is_not_rewound_forever() {
        assertThat(rewindsOfJob(65, false)).isEqualTo(2);
        assertThat(rewindsOfJob(65, true)).isEqualTo(2);
    }

    @Test
    void a_rare_short_job_with_its_own_offsets_is_rewound_once() {
        assertThat(rewindsOfJob(305, true)).isOne();
    }

    @Test
    void a_client_with_a_connection_for_each_request_gets_past_a_reset() {
        reset(3);
        pass(130, () -> {
            pull(world.connect(), query(world.connect()));
            commit(world.connect(), 10);
        });
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void a_reset_that_no_consumer_has_followed_outlasts_its_guard() {
        reset(3);
        assertThat(pull(consumer, 10)).isEqualTo("moved to 3");
        pass(310, () -> {});
        commit(consumer, 10);
        follow(10, 3);
    }

    private MemoryBudget memory() {
        return world.leader().broker().parts().environment().memory();
    }

    @Test
    void without_memory_for_its_guard_a_reset_holds_and_pulls_are_busy() {
        int queueCount = (1 << 20) / ResetGuard.BYTES + 1;
        world.createTopic("U", queueCount);
        var all = Fields.of("topic", "U", "group", group, "timestamp", "-1");
        world.ask(node, consumer, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, all);
        reset(3);
        var others = memory().open(MemoryShare.CLIENTS);
        others.set(memory().limitBytes(MemoryShare.CLIENTS));
        for (int queueId = 0; queueId < queueCount; queueId++)
            world.ask(
                    node,
                    consumer,
                    RequestCode.PULL_MESSAGE,
                    ConsumerWorld.pull(group, "U", queueId, 0, PullSysFlag.SUBSCRIPTION, 0, "*", 1));

        var answer = world.ask(node, consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull(group, "T", 0, 3));
        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        commit(consumer, 10);
        assertThat(query(consumer)).isEqualTo(3);
        others.set(0);
        follow(10, 3);
    }

    @Test
    void a_mirror_continues_where_it_is() {
        group = Names.MIRROR_GROUP_PREFIX + "m";
        pass(5, () -> {});
        reset(10);
        assertThat(pull(consumer, 2)).isEqualTo("read to 10");
        commit(consumer, 7);
        assertThat(committed()).isEqualTo(7);
    }

    @Test
    void a_consumer_that_does_not_pull_gets_pushes_until_it_has_taken_the_new_offset() {
        reset(1);
        pass(45, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(1);
        assertThat(QueueOffsets.fromJson(Json.read(pushes().getFirst().body())).offsets())
                .containsExactly(Map.entry(QUEUE, 1L));
        pass(60, () -> commit(consumer, 0));
        assertThat(world.leader().count(BrokerMetric.RESETS_PUSHED)).isEqualTo(2);
        replaceLeader();
        pass(15, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(3);

        commit(consumer, 1);
        pass(60, () -> {});
        assertThat(pushes()).hasSize(3);
        assertThat(pull(consumer, 1)).isEqualTo("read to 10");
    }

    @Test
    void pushes_end_if_no_consumer_shows_that_it_has_the_queue() {
        reset(1);
        pass(700, () -> {});
        assertThat(pushes()).hasSize(4);
        pass(20, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(5);
    }

    @Test
    void a_consumer_that_was_moved_gets_a_push_only_if_it_keeps_its_old_offset() {
        reset(10);
        follow(10, 10);
        pass(10, () -> commit(consumer, 0));
        pass(20, () -> {});
        assertThat(pushes()).isEmpty();
        pass(20, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(1);
    }

    @Test
    void a_pending_reset_names_what_it_waits_for() {
        setPaused(true);
        reset(3);
        pass(20, () -> commit(consumer, 0));
        assertThat(pending()).containsExactly("paused");
        assertThat(pushes()).isEmpty();
        setPaused(false);
        assertThat(pending()).containsExactly("not-fetched");
        follow(0, 3);
        assertThat(pending()).containsExactly("not-committed");
        commit(consumer, 3);
        assertThat(pending()).isEmpty();

        reset(5);
        consumer.hangUp();
        world.world.runFor(40 * SECOND);
        assertThat(pending()).containsExactly("no-consumer");
        assertThat(PendingReset.Reason.NO_CONSUMER.explanation()).contains("starts at the new offset");
    }

    @Test
    void a_pop_that_finds_nothing_ends_the_resets_of_its_queue_and_of_the_retries() {
        reset(10);
        world.send(Names.retryTopic(group), 0, "failed");
        var retries = Fields.of("topic", Names.retryTopic(group), "group", group, "timestamp", "-1");
        assertThat(world.ask(node, consumer, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, retries)
                        .code())
                .isZero();
        assertThat(pending()).hasSize(2);
        postOrderedPop();
        assertThat(pending()).isEmpty();
    }

    private int postOrderedPop() {
        var fields = queue().add("maxMsgNums", 4)
                .add("invisibleTime", 600_000)
                .add("pollTime", 15_000)
                .add("bornTime", 0)
                .add("initMode", 0)
                .add("order", true);
        int opaque = world.post(world.leader(), consumer, RequestCode.POP_MESSAGE, fields.build());
        world.settle();
        return opaque;
    }

    @Test
    void a_reset_past_a_poison_message_frees_an_ordered_pop_that_waits_behind_it() {
        postOrderedPop();
        int blocked = postOrderedPop();
        assertThat(consumer.answer(blocked)).isEmpty();
        reset(1);
        world.settle();
        assertThat(ConsumerWorld.bodies(consumer.answer(blocked).orElseThrow()))
                .containsExactly("m1", "m2", "m3", "m4");
    }
}
