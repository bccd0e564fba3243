// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consumers that pop: what they get, and when it comes again.
final class PopTest {
    private static final long INVISIBLE_MILLIS = 10_000;
    private static final int SCANNED = 40;

    private final ConsumerWorld world = ConsumerWorld.of(
            ReplicationMode.RAFT,
            3,
            limits -> limits.with(Limit.MAX_INVISIBLE_PER_GROUP, 40).with(Limit.MAX_PULL_SCANNED, SCANNED));
    private final ClientLine consumer = world.connect();

    PopTest() {
        world.createTopic("T", 2);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
    }

    private static Fields.Builder fields(long pollMillis) {
        return Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", 32)
                .add("invisibleTime", INVISIBLE_MILLIS)
                .add("pollTime", pollMillis)
                .add("bornTime", 0)
                .add("initMode", 0);
    }

    private Frame pop() {
        return pop(fields(0).build());
    }

    private Frame pop(Fields fields) {
        return world.ask(world.leader(), consumer, RequestCode.POP_MESSAGE, fields);
    }

    private static String handle(Frame answer, StoredMessage message) {
        return new ReceiptHandle(
                        message.queueOffset(),
                        number(answer, "popTime"),
                        number(answer, "invisibleTime"),
                        ConsumerWorld.SHARD,
                        message.queueId(),
                        message.queueOffset())
                .write();
    }

    private static Fields.Builder receipt(Frame popped, StoredMessage message) {
        return Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", message.queueId())
                .add("offset", message.queueOffset())
                .add("extraInfo", handle(popped, message));
    }

    private Frame acknowledge(Frame popped, StoredMessage message) {
        var fields = receipt(popped, message).build();
        return world.ask(world.leader(), consumer, RequestCode.ACK_MESSAGE, fields);
    }

    private void acknowledgeAll(Frame popped) {
        for (var message : messages(popped))
            assertThat(acknowledge(popped, message).code()).isZero();
    }

    private List<String> sendSome(int count) {
        var sent = IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
        for (int i = 0; i < count; i++) world.send("T", i % 2, sent.get(i));
        return sent;
    }

    @Test
    void each_message_is_given_to_one_consumer_only() {
        var sent = sendSome(10);
        var got = new ArrayList<String>();
        for (int i = 0; i < 4; i++) {
            var few = pop(fields(0).add("maxMsgNums", 3).build());
            if (few.code() == 0) got.addAll(bodies(few));
        }
        assertThat(got).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void an_unacknowledged_message_is_redelivered_with_one_more_attempt() {
        sendSome(4);
        var first = pop();
        acknowledge(first, messages(first).getFirst());
        world.world.runFor((INVISIBLE_MILLIS - 500) * MILLI);
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        world.world.runFor(SECOND);

        var again = pop();
        assertThat(bodies(again))
                .containsExactlyElementsOf(bodies(first).subList(1, 4))
                .hasSize(3);
        assertThat(messages(again)).allMatch(message -> message.reconsumeTimes() == 1);
        acknowledgeAll(again);
        world.world.runFor(2 * INVISIBLE_MILLIS * MILLI);
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_receipt_handle_is_invalid_once_the_message_was_redelivered() {
        sendSome(1);
        var first = pop();
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        var second = pop();
        var message = messages(second).getFirst();

        assertThat(acknowledge(first, message).code()).isEqualTo(ResponseCode.NO_MESSAGE);
        assertThat(acknowledge(second, message).code()).isZero();
        assertThat(acknowledge(second, message).code())
                .as("its answer was lost")
                .isZero();
    }

    @Test
    void a_late_acknowledgement_counts_while_nobody_else_has_the_message() {
        sendSome(1);
        var popped = pop();
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        acknowledgeAll(popped);
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_consumer_that_waits_gets_a_message_when_it_arrives_and_when_one_is_visible_again() {
        int asked = world.post(
                world.leader(),
                consumer,
                RequestCode.POP_MESSAGE,
                fields(15_000).build());
        world.world.runFor(SECOND);
        assertThat(consumer.answer(asked)).isEmpty();
        world.send("T", 1, "late");
        world.world.runFor(100 * MILLI);
        assertThat(bodies(consumer.answer(asked).orElseThrow())).containsExactly("late");

        long begun = world.world.nanos();
        var again = pop(fields(15_000).build());
        assertThat(bodies(again)).containsExactly("late");
        assertThat(world.world.nanos() - begun).isBetween(9 * SECOND, 11 * SECOND);
    }

    private int postQuestion(long pollMillis) {
        return world.post(
                world.leader(),
                consumer,
                RequestCode.NOTIFICATION,
                fields(pollMillis).build());
    }

    private String hasMessage(int request) {
        return String.valueOf(consumer.answer(request).orElseThrow().fields().get("hasMsg"));
    }

    @Test
    void a_notification_request_waits_until_a_message_can_be_popped() {
        int early = postQuestion(1000);
        int late = postQuestion(10_000);
        world.world.runFor(1200 * MILLI);
        assertThat(hasMessage(early)).isEqualTo("false");
        assertThat(consumer.answer(late)).isEmpty();
        world.send("T", 1, "m");
        world.world.runFor(100 * MILLI);
        assertThat(hasMessage(late)).isEqualTo("true");

        assertThat(bodies(pop())).as("nobody got it yet").containsExactly("m");
        int next = postQuestion(2 * INVISIBLE_MILLIS);
        world.world.runFor((INVISIBLE_MILLIS - 1000) * MILLI);
        assertThat(consumer.answer(next)).isEmpty();
        world.world.runFor(2 * SECOND);
        assertThat(hasMessage(next)).as("its time is over").isEqualTo("true");
    }

    @Test
    void a_pop_finds_a_matching_message_behind_many_filtered_ones() {
        for (int i = 0; i < 2 * SCANNED + 1; i++) world.send("T", 0, "other", "TAGS\u0001c\u0002");
        world.send("T", 0, "wanted", "TAGS\u0001Aa\u0002");
        assertThat(bodies(pop(fields(0).add("exp", "Aa").build()))).containsExactly("wanted");
    }

    @Test
    void a_consumer_that_waits_gets_messages_of_queues_that_were_added_meanwhile() {
        int asked = world.post(
                world.leader(),
                consumer,
                RequestCode.POP_MESSAGE,
                fields(15_000).build());
        world.world.runFor(SECOND);
        world.createTopic("T", 4);
        world.send("T", 3, "there");
        world.world.runFor(SECOND);
        assertThat(bodies(consumer.answer(asked).orElseThrow())).containsExactly("there");
    }

    @Test
    void a_waiting_pop_is_served_although_its_group_is_deleted_meanwhile() {
        int asked = world.post(
                world.leader(),
                consumer,
                RequestCode.POP_MESSAGE,
                fields(15_000).build());
        world.world.runFor(SECOND);
        var group =
                Fields.builder().add("groupName", "g").add("cleanOffset", true).build();
        assertThat(world.ask(world.leader(), consumer, RequestCode.DELETE_SUBSCRIPTIONGROUP, group)
                        .code())
                .isZero();
        world.send("T", 0, "late");
        world.world.runFor(SECOND);
        assertThat(bodies(consumer.answer(asked).orElseThrow())).containsExactly("late");
    }

    @Test
    void changing_the_invisible_time_restarts_it_and_invalidates_the_old_handle() {
        sendSome(1);
        var popped = pop();
        var message = messages(popped).getFirst();
        var change = receipt(popped, message).add("invisibleTime", 1000).build();
        var changed = world.ask(world.leader(), consumer, RequestCode.CHANGE_MESSAGE_INVISIBLETIME, change);
        assertThat(changed.code()).isZero();

        assertThat(acknowledge(popped, message).code()).isEqualTo(ResponseCode.NO_MESSAGE);
        world.world.runFor(1100 * MILLI);
        var again = pop();
        assertThat(messages(again).getFirst().reconsumeTimes()).isEqualTo(1);
        acknowledgeAll(again);
    }

    /// A node that cannot tell its client what it popped gives the messages back: nobody has failed at them.
    @Test
    void suspending_a_message_does_not_count_as_a_delivery_attempt() {
        retryAtMost(1);
        world.send("T", 0, "m");
        for (int i = 0; i < 5; i++) {
            var popped = pop();
            assertThat(bodies(popped)).containsExactly("m");
            var message = messages(popped).getFirst();
            assertThat(message.reconsumeTimes()).isZero();
            var change = receipt(popped, message)
                    .add("invisibleTime", 1000)
                    .add("suspend", true)
                    .build();
            assertThat(world.ask(world.leader(), consumer, RequestCode.CHANGE_MESSAGE_INVISIBLETIME, change)
                            .code())
                    .isZero();
            world.world.runFor(1100 * MILLI);
        }
        acknowledgeAll(pop());
    }

    @Test
    void popped_and_acknowledged_messages_keep_their_state_after_a_failover() {
        sendSome(6);
        var popped = pop();
        var done = messages(popped).subList(0, 2);
        for (var message : done) assertThat(acknowledge(popped, message).code()).isZero();

        var old = world.leader();
        old.cutPower();
        world.settle();
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        assertThat(acknowledge(popped, messages(popped).get(2)).code()).isZero();
        old.start();
        world.world.runFor(INVISIBLE_MILLIS * MILLI);
        assertThat(bodies(pop())).containsExactlyElementsOf(bodies(popped).subList(3, 6));
    }

    /// A node that has just started cannot know that its clock is wrong while the only other one shows another time.
    @Test
    void a_message_popped_under_a_clock_that_is_months_ahead_is_still_redelivered() {
        sendSome(1);
        var wrong = world.leader();
        for (int number = 0; number < 3; number++) world.node(number).kill();
        wrong.machine().clock().jumpWall(Duration.ofDays(90).toMillis());
        var absent = world.node(wrong == world.node(0) ? 1 : 0);
        for (int number = 0; number < 3; number++)
            if (world.node(number) != absent) world.node(number).start();
        world.settle();
        while (world.leader() != wrong) {
            var other = world.leader();
            other.kill();
            other.start();
            world.settle();
        }
        assertThat(bodies(pop())).hasSize(1);

        absent.start();
        world.world.runFor((INVISIBLE_MILLIS + 5_000) * MILLI);
        var again = pop();
        assertThat(bodies(again)).hasSize(1);
        assertThat(messages(again)).allMatch(message -> message.reconsumeTimes() == 1);
        acknowledgeAll(again);
    }

    /// Its state is that of the log's end, while its queues end where all is safe.
    @Test
    void a_new_leader_keeps_a_popped_message_that_it_does_not_yet_know_to_be_committed() {
        world.send("T", 0, "m");
        assertThat(bodies(pop(fields(0).add("invisibleTime", 1).build()))).containsExactly("m");
        var old = world.leader();
        old.cutPower();
        var others = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> node != old)
                .toList();
        long first = terms(others.get(0));
        long before = first + terms(others.get(1));
        while (terms(others.get(0)) + terms(others.get(1)) == before) world.world.step();
        boolean isFirst = terms(others.get(0)) > first;
        var next = others.get(isFirst ? 0 : 1);
        others.get(isFirst ? 1 : 0).kill();
        world.post(next, consumer, RequestCode.POP_MESSAGE, fields(0).build());
        world.world.runFor(200 * MILLI);
        assertThat(next.count(BrokerMetric.POPPED_GONE)).isZero();

        others.get(isFirst ? 1 : 0).start();
        old.start();
        world.settle();
        world.world.runFor(2 * INVISIBLE_MILLIS * MILLI);
        assertThat(bodies(pop())).containsExactly("m");
    }

    /// A later start could lie behind messages that were sent meanwhile, once retention has shortened the queue.
    @Test
    void an_empty_pop_response_waits_until_the_groups_start_is_committed() {
        world.settle();
        var pop = Fields.builder()
                .addAllExcept(fields(0).build(), "consumerGroup")
                .add("consumerGroup", "new")
                .build();
        var leader = world.leader();
        var followers = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> node != leader)
                .toList();
        followers.forEach(follower -> follower.machine().pause());
        int first = world.post(leader, consumer, RequestCode.POP_MESSAGE, pop);
        int second = world.post(leader, consumer, RequestCode.POP_MESSAGE, pop);
        int query = world.post(leader, consumer, RequestCode.NOTIFICATION, pop);
        world.world.runFor(50 * MILLI);
        for (int request : List.of(first, second, query))
            assertThat(ConsumerWorld.answer(consumer, request)).isEmpty();

        followers.forEach(follower -> follower.machine().resume());
        world.world.runFor(50 * MILLI);
        assertThat(Stream.of(first, second, query)
                        .map(request -> ConsumerWorld.answer(consumer, request)
                                .orElseThrow()
                                .code()))
                .containsExactly(ResponseCode.POLLING_TIMEOUT, ResponseCode.POLLING_TIMEOUT, ResponseCode.SUCCESS);
    }

    private static long terms(ConsumerWorld.Node node) {
        return node.machine().meter().count(ReplicationMetric.TERMS_OPENED);
    }

    @Test
    void only_messages_with_the_wanted_tag_are_given_also_where_hashes_collide() {
        world.send("T", 0, "wanted", "TAGS\u0001Aa\u0002");
        world.send("T", 0, "collides", "TAGS\u0001BB\u0002");
        world.send("T", 0, "other", "TAGS\u0001c\u0002");
        var answer = pop(fields(0).add("exp", "Aa").add("expType", "TAG").build());
        assertThat(bodies(answer)).containsExactly("wanted");
        world.world.runFor(2 * SECOND);
        assertThat(pop(fields(0).add("exp", "c").build()).code())
                .as("what did not match is skipped for good")
                .isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void an_ordered_pop_holds_its_queue_until_all_its_messages_are_acknowledged() {
        for (int i = 0; i < 4; i++) world.send("T", 0, "m" + i);
        var ordered = fields(0).add("order", true).add("maxMsgNums", 2);
        var first = pop(ordered.add("attemptId", "one").build());
        assertThat(bodies(first)).containsExactly("m0", "m1");

        assertThat(pop(fields(0).add("order", true).add("attemptId", "two").build())
                        .code())
                .isEqualTo(ResponseCode.POLLING_TIMEOUT);
        var repeated = pop(fields(0).add("order", true).add("attemptId", "one").build());
        assertThat(bodies(repeated)).as("the answer was lost").containsExactly("m0", "m1");
        assertThat(messages(repeated)).allMatch(message -> message.reconsumeTimes() == 0);

        acknowledge(repeated, messages(repeated).getFirst());
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        var again = pop(fields(0).add("order", true).add("attemptId", "two").build());
        assertThat(bodies(again)).containsExactly("m1", "m2", "m3");
        assertThat(messages(again)).extracting(StoredMessage::reconsumeTimes).containsExactly(1, 0, 0);
        acknowledgeAll(again);
        assertThat(pop(fields(0).add("order", true).build()).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    private void retryAtMost(int times) {
        configure("{\"groupName\":\"g\",\"retryMaxTimes\":" + times + "}");
    }

    private void configure(String group) {
        var made = world.ask(
                world.leader(),
                consumer,
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                Fields.NONE,
                ConsumerWorld.bytes(group));
        assertThat(made.code()).isZero();
    }

    @Test
    void an_ordered_pop_repeated_with_the_same_attempt_id_gets_the_same_message() {
        retryAtMost(0);
        world.send("T", 0, "only once");
        var ordered = fields(0).add("order", true).add("attemptId", "one").build();
        assertThat(bodies(pop(ordered))).containsExactly("only once");
        var repeated = pop(ordered);
        assertThat(bodies(repeated)).containsExactly("only once");
        acknowledgeAll(repeated);
    }

    @Test
    void a_waiting_ordered_pop_gets_the_next_message_after_one_is_dead_lettered() {
        retryAtMost(0);
        world.send("T", 0, "poison");
        world.send("T", 0, "next");
        var ordered = fields(INVISIBLE_MILLIS + 1000).add("order", true).add("maxMsgNums", 1);
        assertThat(bodies(pop(ordered.add("attemptId", "one").build()))).containsExactly("poison");
        assertThat(bodies(pop(ordered.add("attemptId", "two").build()))).containsExactly("next");
    }

    @Test
    void an_orderly_group_is_served_in_order_even_if_the_pop_does_not_request_it() {
        configure("{\"groupName\":\"g\",\"consumeMessageOrderly\":true}");
        for (int i = 0; i < 4; i++) world.send("T", 0, "m" + i);
        assertThat(bodies(pop(fields(0).add("maxMsgNums", 2).build()))).containsExactly("m0", "m1");
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_message_that_fails_too_often_becomes_a_dead_letter() {
        retryAtMost(1);
        world.send("T", 0, "poison");
        for (int attempt = 0; attempt < 2; attempt++) {
            var answer = pop();
            assertThat(bodies(answer)).containsExactly("poison");
            assertThat(messages(answer).getFirst().reconsumeTimes()).isEqualTo(attempt);
            world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        }
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        world.settle();
        var pull = ConsumerWorld.pull("g", "%DLQ%g", 0, 0, 4, 0, "*", 1);
        var dead = world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull);
        assertThat(bodies(dead)).containsExactly("poison");
        assertThat(messages(dead).getFirst().properties().get(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC))
                .hasValue("T");
        world.world.runFor(2 * INVISIBLE_MILLIS * MILLI);
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    private void moveClocks(int days) {
        for (int node = 0; node < 3; node++)
            world.node(node).machine().clock().jumpWall(Duration.ofDays(days).toMillis());
        world.world.runFor(5 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void a_group_that_switches_from_pop_to_pull_gets_its_unacknowledged_messages_as_retries(int aheadDays) {
        moveClocks(aheadDays);
        world.send("T", 0, "done");
        world.send("T", 0, "not done");
        var popped = pop();
        acknowledge(popped, messages(popped).getFirst());
        moveClocks(-aheadDays);
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);

        world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 2));
        world.world.runFor(30 * SECOND);
        var retries = ConsumerWorld.pull("g", "%RETRY%g", 0, 0, 4, 0, "*", 1);
        var failed = world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, retries);
        assertThat(bodies(failed)).containsExactly("not done");
        var commit = Fields.of("consumerGroup", "g", "topic", "%RETRY%g");
        var consumed = Fields.builder().addAll(commit).add("queueId", 0).add("commitOffset", 1);
        world.ask(world.leader(), consumer, RequestCode.UPDATE_CONSUMER_OFFSET, consumed.build());
        assertThat(pop().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_group_that_acknowledges_nothing_gets_no_more_than_its_limit() {
        sendSome(50);
        var first = pop();
        var second = pop(fields(0).add("maxMsgNums", 8).build());
        assertThat(bodies(first)).hasSize(32);
        assertThat(bodies(second)).hasSize(8);
        var rejected = pop();
        assertThat(rejected.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(rejected.remark()).contains("max-invisible-per-group = 40");
        acknowledge(first, messages(first).getFirst());
        assertThat(bodies(pop())).isNotEmpty();
    }

    @Test
    void a_group_at_its_limit_of_unacknowledged_messages_still_gets_redeliveries() {
        sendSome(50);
        var popped = new ArrayList<>(bodies(pop()));
        popped.addAll(bodies(pop(fields(0).add("maxMsgNums", 8).build())));
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        var again = new ArrayList<>(bodies(pop()));
        again.addAll(bodies(pop()));
        assertThat(again).containsExactlyInAnyOrderElementsOf(popped).hasSize(40);
        assertThat(pop().code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void an_ordered_redelivery_stops_before_a_damaged_message() {
        for (var body : List.of("first", "damaged", "third")) world.send("T", 0, body);
        var ordered = fields(0).add("order", true).build();
        assertThat(bodies(pop(ordered))).hasSize(3);
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        assertThat(world.leader().rot("damaged")).isTrue();
        assertThat(bodies(pop(ordered))).containsExactly("first");
    }

    @Test
    void popped_messages_count_as_lag_until_they_are_acknowledged() {
        for (int i = 0; i < 6; i++) world.send("T", 0, "m" + i);
        var first = pop(fields(0).add("maxMsgNums", 4).build());
        for (int i : new int[] {0, 2, 3}) acknowledge(first, messages(first).get(i));
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        assertThat(bodies(pop(fields(0).add("maxMsgNums", 2).build()))).containsExactly("m1", "m4");

        var reported =
                world.ask(world.leader(), consumer, RequestCode.GET_CONSUME_STATS, Fields.of("consumerGroup", "g"));
        var queues = ConsumeStats.fromJson(Json.read(reported.body())).queues();
        var progress = Objects.requireNonNull(queues.get(new MessageQueue("T", ConsumerWorld.SHARD, 0)));
        assertThat(progress.brokerOffset() - progress.consumerOffset()).isEqualTo(3);
        assertThat(progress.inFlight()).isEqualTo(2);
        assertThat(progress.retried()).isEqualTo(1);
        assertThat(progress.oldestOffset()).isEqualTo(1);

        world.world.runFor(SECOND);
        var lags = new ArrayList<NodeView.Lag>();
        world.leader().broker().view().shards().getFirst().forEachLag(lags::add);
        assertThat(lags).contains(new NodeView.Lag("g", new QueueKey("T", 0), 1, 3, 2));
    }

    @Test
    void a_reset_clears_the_in_flight_state_of_popped_messages() {
        sendSome(2);
        assertThat(bodies(pop())).hasSize(2);
        var reset = Fields.builder()
                .add("topic", "T")
                .add("group", "g")
                .add("timestamp", 0)
                .add("isForce", true)
                .build();
        assertThat(world.ask(world.leader(), consumer, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset)
                        .code())
                .isZero();
        assertThat(bodies(pop())).hasSize(2);
    }
}
