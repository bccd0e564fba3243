// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.PendingReset;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Names;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a pending reset does to pulls and commits, and how it is reported.
final class OffsetResetsTest extends ResetWorld {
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
        var others = memory().open(MemoryHolder.SESSIONS);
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
    void without_memory_a_broadcasting_consumer_is_rejected_and_moved_later() {
        group = "everyone";
        broadcast(world.connect(), "b1");
        var line = broadcast(world.connect(), "b2");
        world.settle();
        reset(3);
        var leader = world.leader();
        var others = memory().open(MemoryHolder.HTTP_RESPONSES);
        others.set(memory().limitBytes(MemoryShare.REQUESTS));
        var pull = ConsumerWorld.pull(group, "T", 0, 10);
        for (int i = 0; i < 2000; i++) world.post(leader, world.connect(), RequestCode.PULL_MESSAGE, pull);

        assertThat(world.ask(leader, line, RequestCode.PULL_MESSAGE, pull).code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);

        others.set(0);
        assertThat(pull(line, 10)).isEqualTo("moved to 3");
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
}
