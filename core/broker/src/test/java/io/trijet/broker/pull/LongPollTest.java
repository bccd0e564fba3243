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
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LongPollTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine consumer = world.connect();

    @Test
    void a_waiting_pull_is_answered_in_the_pass_in_which_the_message_becomes_safe() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        world.world.runFor(SECOND);
        assertThat(consumer.answer(waiting)).isEmpty();

        var producer = world.connect();
        int sent = world.postSend(world.leader(), producer, "T", 0, "hello", "");
        world.world.runFor(SECOND);

        var answer = consumer.answer(waiting).orElseThrow();
        assertThat(answer.code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(bodies(answer)).containsExactly("hello");
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(1);
        assertThat(number(answer, "minOffset")).isEqualTo(0);
        assertThat(number(answer, "maxOffset")).isEqualTo(1);
        assertThat(number(answer, "suggestWhichBrokerId")).isEqualTo(0);
        // In the same pass of the lane: no later than it takes to index the message.
        assertThat(consumer.answeredNanos(waiting) - producer.answeredNanos(sent))
                .isBetween(0L, MILLI / 100);
    }

    @Test
    void a_long_poll_without_messages_returns_not_found_at_its_timeout() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        long asked = world.world.nanos();
        var answer = world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));

        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(0);
        assertThat(world.world.nanos() - asked).isBetween(15 * SECOND, 15 * SECOND + 50 * MILLI);
    }

    @Test
    void a_pull_is_never_held_longer_than_the_limit() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        long asked = world.world.nanos();
        var answer = world.ask(
                world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0, 2, 1_000_000, null, 1));

        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(world.world.nanos() - asked).isBetween(20 * SECOND, 20 * SECOND + 50 * MILLI);
    }

    @Test
    void messages_of_other_tags_do_not_end_the_wait_and_are_skipped_when_it_ends() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "a");
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        for (int i = 0; i < 3; i++) world.send("T", 0, "other", "TAGS\u0001b\u0002");
        assertThat(consumer.answer(waiting)).isEmpty();

        world.send("T", 0, "mine", "TAGS\u0001a\u0002");
        world.world.runFor(SECOND);

        var answer = consumer.answer(waiting).orElseThrow();
        assertThat(bodies(answer)).containsExactly("mine");
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(4);
    }

    private void subscribe(String tags, long version) {
        var wanted = Subscription.ofTags("T", tags, version);
        world.heartbeat(world.leader(), consumer, "c1", "g", MessageModel.CLUSTERING, wanted);
    }

    private int pullAndWait(Fields pull) {
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull);
        world.world.runFor(SECOND);
        assertThat(consumer.answer(waiting)).isEmpty();
        return waiting;
    }

    /// `2`: by the group's subscription; `6`: by one of its own.
    @ParameterizedTest
    @CsvSource({"2,", "6, a"})
    void a_pull_that_waits_while_its_group_changes_its_tags_skips_nothing(int sysFlag, @Nullable String expression) {
        world.createTopic("T", 4);
        subscribe("a", 1);
        int waiting = pullAndWait(pull("g", "T", 0, 0, sysFlag, 15_000, expression, 1));

        subscribe("b", 2);
        world.send("T", 0, "new", "TAGS\u0001b\u0002");
        world.world.runFor(SECOND);

        var ended = consumer.answer(waiting).orElseThrow();
        assertThat(ended.code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        long next = number(ended, "nextBeginOffset");
        var again = world.ask(
                world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, next, 2, 15_000, null, 2));
        assertThat(bodies(again)).containsExactly("new");
    }

    @Test
    void a_long_poll_keeps_waiting_when_the_same_subscription_is_registered_again() {
        world.createTopic("T", 4);
        subscribe("a", 1);
        int waiting = pullAndWait(pull("g", "T", 0, 0));

        subscribe("a", 2);
        world.send("T", 0, "new", "TAGS\u0001a\u0002");
        world.world.runFor(SECOND);

        assertThat(bodies(consumer.answer(waiting).orElseThrow())).containsExactly("new");
    }

    @Test
    void a_pull_that_waits_while_its_group_loses_its_permission_gets_nothing() {
        world.createTopic("T", 4);
        subscribe("*", 1);
        int waiting = pullAndWait(pull("g", "T", 0, 0));

        var closed = world.ask(
                world.leader(),
                world.connect(),
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                Fields.NONE,
                ConsumerWorld.bytes("{\"groupName\":\"g\",\"consumeEnable\":false}"));
        assertThat(closed.code()).isZero();
        world.send("T", 0, "new");
        world.world.runFor(SECOND);

        assertThat(consumer.answer(waiting).orElseThrow().code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0))
                        .code())
                .isEqualTo(ResponseCode.NO_PERMISSION);
    }

    @Test
    void a_long_poll_that_times_out_without_a_match_returns_the_next_offset_to_scan() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "a");
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        for (int i = 0; i < 3; i++) world.send("T", 0, "other", "TAGS\u0001b\u0002");
        world.world.runFor(20 * SECOND);

        var answer = consumer.answer(waiting).orElseThrow();
        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(3);
    }

    @Test
    void a_pull_of_a_closed_connection_is_forgotten() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        world.world.runFor(SECOND);
        assertThat(world.leader().machine.meter().gauge(BrokerMetric.PULLS_WAITING))
                .isEqualTo(1);

        consumer.hangUp();
        world.send("T", 0, "hello");
        world.world.runFor(SECOND);

        assertThat(consumer.answer(waiting)).isEmpty();
        assertThat(world.leader().machine.meter().gauge(BrokerMetric.PULLS_WAITING))
                .isEqualTo(0);
    }

    @Test
    void five_thousand_pulls_wait_and_one_message_wakes_only_those_of_its_queue() {
        world.createTopic("T", 1000);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        var lines = new ClientLine[5];
        int[][] waiting = new int[5][1000];
        for (int i = 0; i < 5; i++) {
            lines[i] = world.connect();
            for (int queue = 0; queue < 1000; queue++) {
                waiting[i][queue] =
                        world.post(world.leader(), lines[i], RequestCode.PULL_MESSAGE, pull("g", "T", queue, 0));
            }
        }
        world.world.runFor(SECOND);
        assertThat(world.leader().machine.meter().gauge(BrokerMetric.PULLS_WAITING))
                .isEqualTo(5000);

        world.send("T", 77, "hello");
        world.world.runFor(SECOND);

        for (int i = 0; i < 5; i++) {
            for (int queue = 0; queue < 1000; queue++) {
                assertThat(lines[i].answer(waiting[i][queue]).isPresent()).isEqualTo(queue == 77);
            }
        }
        world.world.runFor(20 * SECOND);
        assertThat(world.leader().machine.meter().gauge(BrokerMetric.PULLS_WAITING))
                .isEqualTo(0);
    }

    @Test
    void other_requests_are_served_while_many_long_polls_on_one_queue_complete() {
        world.createTopic("T", 1);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        int[] waiting = new int[3 * LongPolls.MAX_AT_ONCE.standard() + 1];
        for (int i = 0; i < waiting.length; i++)
            waiting[i] = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        world.world.runFor(SECOND);
        // More than a millisecond for each answer.
        world.leader().machine.disk().readTakes(10 * MILLI);

        var producer = world.connect();
        world.postSend(world.leader(), producer, "T", 0, "hello", "");
        world.world.runUntil(() -> consumer.answer(waiting[0]).isPresent(), SECOND);
        int other = world.postSend(world.leader(), producer, "T", 0, "world", "");
        int last = waiting[waiting.length - 1];
        assertThat(world.world.runUntil(() -> consumer.answer(last).isPresent(), 20 * SECOND))
                .isTrue();

        for (int pull : waiting)
            assertThat(bodies(consumer.answer(pull).orElseThrow())).startsWith("hello");
        assertThat(producer.answeredNanos(other)).isLessThan(consumer.answeredNanos(last));
    }

    @Test
    void a_long_poll_above_the_limit_is_rejected_with_the_limits_name() {
        var small = ConsumerWorld.single(
                limits -> limits.with(Limit.MAX_WAITING_PULLS, 3).with(Limit.MAX_WAITING_PULLS_PER_CONNECTION, 2));
        small.createTopic("T", 4);
        var one = small.connect();
        var other = small.connect();
        small.heartbeat(small.leader(), one, "c1", "g", "T", "*");
        for (int i = 0; i < 2; i++) small.post(small.leader(), one, RequestCode.PULL_MESSAGE, pull("g", "T", i, 0));
        var perConnection = small.ask(small.leader(), one, RequestCode.PULL_MESSAGE, pull("g", "T", 2, 0));
        int fits = small.post(small.leader(), other, RequestCode.PULL_MESSAGE, pull("g", "T", 2, 0));
        var tooMany = small.ask(small.leader(), other, RequestCode.PULL_MESSAGE, pull("g", "T", 3, 0));

        assertThat(perConnection.code()).isEqualTo(ResponseCode.POLLING_FULL);
        assertThat(perConnection.remark()).contains("max-waiting-pulls-per-connection = 2");
        assertThat(tooMany.code()).isEqualTo(ResponseCode.POLLING_FULL);
        assertThat(tooMany.remark()).contains("max-waiting-pulls = 3");
        assertThat(other.answer(fits)).isEmpty();
        assertThat(small.leader().count(BrokerMetric.PULLS_TOO_MANY)).isEqualTo(2);
    }
}
