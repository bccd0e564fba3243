// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A group changes its filter while messages that matched the old one are not acknowledged.
final class ChangedFilterTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final PoppingClient consumer = new PoppingClient(world, "g");

    @BeforeEach
    void createTopic() {
        world.createTopic("T", 1);
    }

    private void send(String... tags) {
        for (var tag : tags) world.send("T", 0, tag, "TAGS\u0001" + tag + "\u0002");
    }

    private Fields.Builder tagged(String expression) {
        return consumer.request("T").add("exp", expression);
    }

    @ParameterizedTest
    @CsvSource({"TAG, b", "SQL92, TAGS = 'b'"})
    void only_messages_that_match_the_new_filter_are_redelivered(String type, String expression) {
        send("a", "b", "a");
        assertThat(consumer.popBodies("T")).hasSize(3);
        consumer.fail();

        var popped = consumer.pop(tagged(expression).add("expType", type));

        assertThat(bodies(popped)).containsExactly("b");
        assertThat(world.leader().count(BrokerMetric.POP_SKIPPED)).isEqualTo(2);
        consumer.acknowledgeAll(popped);
        assertThat(consumer.lag("T")).isZero();
    }

    @Test
    void a_tag_that_ends_in_an_ideographic_space_is_not_skipped() {
        send("a\u3000", "a", "b", "c");
        assertThat(bodies(consumer.pop(tagged("a\u3000 || b")))).containsExactly("a\u3000", "a", "b");
    }

    @Test
    void an_expression_without_tags_matches_every_message_as_in_a_pull() {
        send("a");
        world.send("T", 0, "untagged");
        var pull = ConsumerWorld.pull("pullers", "T", 0, 0, PullSysFlag.SUBSCRIPTION, 0, "||", 0);
        assertThat(bodies(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull)))
                .containsExactly("a", "untagged");

        assertThat(bodies(consumer.pop(tagged("||")))).containsExactly("a", "untagged");
        consumer.fail();
        assertThat(bodies(consumer.pop(tagged(" || ")))).containsExactly("a", "untagged");
    }

    @Test
    void a_message_that_a_consumer_still_holds_is_not_skipped() {
        send("a");
        assertThat(bodies(consumer.pop(tagged("a")))).containsExactly("a");

        assertThat(bodies(consumer.pop(tagged("b")))).isEmpty();

        consumer.fail();
        assertThat(bodies(consumer.pop(tagged("a")))).containsExactly("a");
    }

    @Test
    void an_ordered_group_goes_on_at_once_behind_a_skipped_message() {
        consumer.configure("\"consumeMessageOrderly\":true");
        send("a", "b", "a", "b");
        assertThat(consumer.popBodies("T")).hasSize(4);
        consumer.fail();

        assertThat(bodies(consumer.pop(tagged("b")))).containsExactly("b", "b");
    }

    @Test
    void a_waiting_pop_gets_past_more_skipped_deliveries_than_one_step_looks_at() {
        for (int i = 0; i < 150; i++) {
            send(i < 149 ? "a" : "b");
            assertThat(consumer.popBodies("T")).hasSize(1);
        }
        consumer.fail();

        assertThat(bodies(consumer.pop(tagged("b").add("pollTime", 5_000)))).containsExactly("b");
        assertThat(consumer.lag("T")).isEqualTo(1);
    }
}
