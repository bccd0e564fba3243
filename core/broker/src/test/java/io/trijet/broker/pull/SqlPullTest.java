// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.number;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClientConfigCheck;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Pulls of consumers that subscribed with `MessageSelector.bySql`.
final class SqlPullTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine consumer = world.connect();

    @BeforeEach
    void a_topic_and_a_consumer() {
        world.createTopic("T", 4);
        subscribe("price > 10 AND region = 'eu'", 1);
    }

    private void subscribe(String expression, long version) {
        var answer =
                world.heartbeat(world.leader(), consumer, "c1", "g", MessageModel.CLUSTERING, sql(expression, version));
        assertThat(answer.code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private static Subscription sql(String expression, long version) {
        return Subscription.of("T", "SQL92", expression, version);
    }

    private void send(String body, int price, String region) {
        world.send("T", 0, body, "price\u0001" + price + "\u0002region\u0001" + region + "\u0002");
    }

    private Frame ask(long offset) {
        return world.ask(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, offset));
    }

    @Test
    void a_pull_returns_only_messages_that_match_the_sql_filter() {
        send("cheap", 5, "eu");
        send("first", 11, "eu");
        send("far", 12, "us");
        send("second", 13, "eu");
        world.send("T", 0, "without properties");

        var answer = ask(0);

        assertThat(bodies(answer)).containsExactly("first", "second");
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(5);
    }

    @Test
    void messages_of_a_batch_are_filtered_individually() {
        subscribe("price IS NULL", 2);
        send("single", 1, "eu");
        world.sendBatch("T", 0, "batch0", "batch1", "batch2");

        assertThat(bodies(ask(0))).containsExactly("batch0", "batch1", "batch2");
        assertThat(bodies(ask(2))).containsExactly("batch1", "batch2");
    }

    @Test
    void a_pull_without_a_match_advances_past_all_scanned_messages() {
        for (int i = 0; i < FilteredMessages.STEP_MESSAGES.standard() + 50; i++) send("cheap", 1, "eu");

        var answer = ask(0);

        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(FilteredMessages.STEP_MESSAGES.standard() + 50);
    }

    @Test
    void a_pull_scans_a_limited_number_of_messages() {
        var batch = Collections.nCopies(1500, "x").toArray(String[]::new);
        for (int i = 0; i < 12; i++) world.sendBatch("T", 0, batch);

        long max = Limit.MAX_PULL_SCANNED.standard();
        assertThat(number(ask(0), "nextBeginOffset")).isBetween(max, max + FilteredMessages.STEP_MESSAGES.standard());
        assertThat(number(ask(18_000 - max), "nextBeginOffset")).isEqualTo(18_000);
    }

    @Test
    void a_match_behind_many_steps_is_found_by_one_pull() {
        var large = String.join("", Collections.nCopies(FilteredMessages.STEP_BYTES.standard() / 4, "x"));
        for (int i = 0; i < 20; i++) send(large, 1, "eu");
        send("dear", 100, "eu");

        assertThat(bodies(ask(0))).containsExactly("dear");
    }

    @Test
    void a_long_poll_keeps_waiting_if_a_new_message_does_not_match() {
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        send("cheap", 1, "eu");
        world.world.runFor(SECOND);
        assertThat(consumer.answer(waiting)).isEmpty();

        send("dear", 100, "eu");
        world.world.runFor(SECOND);

        assertThat(bodies(consumer.answer(waiting).orElseThrow())).containsExactly("dear");
    }

    @Test
    void a_long_poll_that_times_out_without_a_match_returns_the_next_offset_to_scan() {
        int waiting = world.post(world.leader(), consumer, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        for (int i = 0; i < 3; i++) send("cheap", 1, "eu");
        world.world.runFor(20 * SECOND);

        var answer = consumer.answer(waiting).orElseThrow();
        assertThat(answer.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(3);
    }

    @Test
    void the_newest_of_different_expressions_counts_for_the_group() {
        send("cheap", 1, "eu");
        send("dear", 100, "eu");
        var other = world.connect();
        world.heartbeat(world.leader(), other, "c2", "g", MessageModel.CLUSTERING, sql("price < 10", 2));

        assertThat(bodies(ask(0))).containsExactly("cheap");
    }

    @Test
    void a_pull_may_bring_its_own_expression() {
        send("cheap", 1, "eu");
        send("dear", 100, "eu");

        assertThat(bodies(askWith("price < 10"))).containsExactly("cheap");
        var rejected = askWith("price <");
        assertThat(rejected.code()).isEqualTo(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
        assertThat(rejected.remark()).isEqualTo("invalid SQL filter at character 8: expected a value, found the end");
    }

    private Frame askWith(String expression) {
        var fields = Fields.builder();
        pull("g", "T", 0, 0, 4, 0, expression, 1).forEach((name, value) -> {
            if (!name.equals("expressionType")) fields.add(name, value);
        });
        return world.ask(
                world.leader(),
                consumer,
                RequestCode.LITE_PULL_MESSAGE,
                fields.add("expressionType", "SQL92").build());
    }

    @Test
    void a_wrong_expression_is_rejected_when_the_consumer_starts_and_when_it_pulls() {
        assertThat(check(sql("price > 10", 1)).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(check(Subscription.ofTags("T", "a || b", 1)).code()).isEqualTo(ResponseCode.SUCCESS);

        var rejected = check(sql("price > ", 1));
        assertThat(rejected.code()).isEqualTo(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
        assertThat(rejected.remark()).isEqualTo("invalid SQL filter at character 9: expected a value, found the end");
        assertThat(check(Subscription.of("T", "XPATH", "/a", 1)).remark())
                .isEqualTo("the broker filters by TAG and SQL92, not by XPATH");

        subscribe("price > ", 2);
        assertThat(ask(0).code()).isEqualTo(ResponseCode.FILTER_DATA_NOT_EXIST);
    }

    private Frame check(Subscription subscription) {
        return world.ask(
                world.leader(),
                consumer,
                RequestCode.CHECK_CLIENT_CONFIG,
                Fields.NONE,
                new ClientConfigCheck("c1", "g", subscription).encode());
    }

    @Test
    void a_damaged_message_is_not_passed_over() {
        send("cheap", 1, "eu");
        send("dear", 100, "eu");
        send("rotten", 100, "eu");
        assertThat(world.leader().rot("rotten")).isTrue();

        var answer = ask(0);

        assertThat(bodies(answer)).containsExactly("dear");
        assertThat(number(answer, "nextBeginOffset")).isEqualTo(2);
    }
}
