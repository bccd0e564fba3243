// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collections;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/// The work that a pop causes is done in bounded steps, and still gets done.
final class PopSearchTest {
    private static final int STEP_MESSAGES = StepBudget.ITEMS.standard() + 32;
    private static final int STEP_BYTES = StepBudget.BYTES.standard() + (256 << 10);
    private static final String NORTH = "region = 'north'";
    private static final String OF_NORTH = "TAGS\u0001north\u0002region\u0001north\u0002";

    private final ConsumerWorld world = ConsumerWorld.single();
    private final PoppingClient consumer = new PoppingClient(world, "g");

    /// Takes turns with the lane's other yielding work, and notes by how much a count grows between two of its turns.
    private final class Probe {
        private final LongSupplier count;
        private final long end;
        private long last;
        private long largestStep;
        private int turnsLeft = 20_000;

        Probe(LongSupplier count, long end) {
            this.count = count;
            this.end = end;
            last = count.getAsLong();
            world.leader().lane().post(this::look);
        }

        private void look() {
            long now = count.getAsLong();
            largestStep = Math.max(largestStep, now - last);
            last = now;
            if (now < end && turnsLeft-- > 0) world.leader().lane().yieldThen(this::look);
        }
    }

    private long skipped() {
        return world.leader().count(BrokerMetric.POP_SKIPPED);
    }

    private void fill(int queueId, int count, int batchSize, int bodyBytes) {
        var batch = Collections.nCopies(batchSize, "x".repeat(bodyBytes)).toArray(String[]::new);
        for (int sent = 0; sent < count; sent += batchSize) world.sendBatch("T", queueId, batch);
    }

    /// The group starts before there are messages, so that its next pop searches at once.
    private void start(int queues) {
        world.createTopic("T", queues);
        assertThat(consumer.popBodies("T")).isEmpty();
    }

    private Fields.Builder sql(String expression) {
        return consumer.request("T").add("expType", "SQL92").add("exp", expression);
    }

    /// Pops the one wanted message behind `backlog` others. Returns the most messages that were skipped in one go.
    private long largestStep(Fields.Builder pop, int queueId, int backlog) {
        world.send("T", queueId, "wanted", OF_NORTH);
        var probe = new Probe(this::skipped, backlog);
        assertThat(bodies(consumer.pop(pop.add("pollTime", 15_000)))).containsExactly("wanted");
        assertThat(consumer.pop(pop.add("pollTime", 0)).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        assertThat(skipped()).isEqualTo(backlog);
        assertThat(probe.largestStep).isPositive();
        return probe.largestStep;
    }

    @Test
    void a_search_step_scans_a_bounded_number_of_messages_across_all_queues() {
        start(16);
        for (int queueId = 0; queueId < 16; queueId++) fill(queueId, 200, 200, 10);
        assertThat(largestStep(sql(NORTH), 3, 3200)).isLessThanOrEqualTo(STEP_MESSAGES);
    }

    @Test
    void a_pop_with_a_tag_filter_scans_in_bounded_steps() {
        start(1);
        fill(0, 3000, 500, 10);
        assertThat(largestStep(consumer.request("T").add("exp", "north"), 0, 3000))
                .isLessThanOrEqualTo(STEP_MESSAGES);
    }

    @Test
    void a_search_step_reads_a_bounded_number_of_bytes() {
        start(1);
        fill(0, 40, 1, 100_000);
        assertThat(largestStep(sql(NORTH), 0, 40)).isLessThanOrEqualTo(STEP_BYTES / 100_000 + 1);
    }

    @Test
    void a_long_expression_makes_the_steps_shorter() {
        start(1);
        fill(0, 100, 100, 10);
        var expression = "region = 'west' OR ".repeat(800) + NORTH;
        assertThat(largestStep(sql(expression), 0, 100)).isLessThanOrEqualTo(2);
    }

    @Test
    void pops_that_arrive_together_take_their_steps_in_turn() {
        start(1);
        fill(0, 3000, 500, 10);
        var probe = new Probe(this::skipped, 3000);
        for (int i = 0; i < 8; i++) consumer.post(sql(NORTH));
        world.settle();
        assertThat(skipped()).isEqualTo(3000);
        assertThat(probe.largestStep).isLessThanOrEqualTo(STEP_MESSAGES);
    }

    @Test
    void a_search_above_the_limit_of_waiting_polls_is_rejected_and_the_other_completes() {
        var limited = ConsumerWorld.single(limits -> limits.with(Limit.MAX_WAITING_PULLS, 1));
        var client = new PoppingClient(limited, "g");
        limited.createTopic("T", 1);
        assertThat(client.popBodies("T")).isEmpty();
        for (int i = 0; i < 6; i++)
            limited.sendBatch("T", 0, Collections.nCopies(500, "x").toArray(String[]::new));
        limited.send("T", 0, "wanted", OF_NORTH);

        int first = client.post(sql(NORTH));
        int second = client.post(sql(NORTH));
        limited.settle();

        assertThat(bodies(client.line().answer(first).orElseThrow())).containsExactly("wanted");
        assertThat(client.line().answer(second).orElseThrow().code()).isEqualTo(ResponseCode.POLLING_FULL);
    }

    @Test
    void a_search_ends_with_its_connection() {
        start(1);
        fill(0, 3000, 500, 10);
        consumer.post(sql(NORTH).add("pollTime", 15_000));
        world.leader().lane().post(consumer.line()::hangUp);
        world.settle();
        assertThat(skipped()).isBetween(1L, 2L * STEP_MESSAGES);
    }

    @Test
    void a_search_ends_at_its_deadline_and_the_next_pop_continues_it() {
        start(1);
        fill(0, 3000, 500, 1000);
        world.send("T", 0, "wanted", OF_NORTH);
        world.leader().machine().disk().readTakes(100_000);

        assertThat(consumer.pop(sql(NORTH)).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        assertThat(skipped()).isBetween(1L, 2999L);
        assertThat(bodies(consumer.pop(sql(NORTH).add("pollTime", 15_000)))).containsExactly("wanted");
        assertThat(skipped()).isEqualTo(3000);
    }

    @Test
    void a_backlog_in_one_queue_does_not_hide_the_messages_of_another() {
        start(2);
        fill(0, 3000, 500, 10);
        fill(1, 3000, 500, 10);
        consumer.pop(sql(NORTH).add("queueId", 1));
        world.send("T", 1, "wanted", OF_NORTH);
        assertThat(bodies(consumer.pop(sql(NORTH)))).containsExactly("wanted");
        assertThat(skipped()).isLessThanOrEqualTo(3000 + STEP_MESSAGES);
    }

    @Test
    void a_message_is_found_in_any_of_more_queues_than_one_step_visits() {
        start(1024);
        for (int queueId : new int[] {0, 500, 1023}) {
            int asked = consumer.post(consumer.request("T").add("pollTime", 15_000));
            world.world.runFor(SECOND);
            world.send("T", queueId, "in " + queueId);
            world.world.runFor(SECOND);
            assertThat(bodies(consumer.line().answer(asked).orElseThrow())).containsExactly("in " + queueId);
        }
    }

    @Test
    void many_messages_become_dead_letters_one_at_a_time() {
        consumer.configure("\"retryMaxTimes\":0");
        start(1);
        fill(0, 200, 200, 10);
        while (!consumer.popBodies("T").isEmpty()) world.world.step();
        consumer.fail();
        LongSupplier dead = () -> world.leader().count(BrokerMetric.MESSAGES_DEAD);
        var probe = new Probe(dead, 200);
        assertThat(consumer.popBodies("T")).isEmpty();
        world.settle();
        assertThat(dead.getAsLong()).isEqualTo(200);
        assertThat(probe.largestStep).isOne();
        assertThat(consumer.lag("T")).isZero();
    }

    private void resetToStart() {
        var reset = Fields.builder()
                .add("topic", "T")
                .add("group", "g")
                .add("timestamp", 0)
                .add("isForce", true);
        assertThat(consumer.ask(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset)
                        .code())
                .isZero();
    }

    @Test
    void a_pop_that_only_skips_messages_ends_a_reset() {
        consumer.configure("\"retryMaxTimes\":16");
        start(1);
        fill(0, 10, 10, 10);
        resetToStart();
        assertThat(consumer.pop(sql(NORTH)).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        assertThat(consumer.lag("T")).isZero();
    }

    @Test
    void after_a_reset_a_filtering_consumer_gets_through_the_backlog_again() {
        consumer.configure("\"retryMaxTimes\":16");
        start(1);
        fill(0, 1000, 500, 10);
        world.send("T", 0, "wanted", OF_NORTH);
        consumer.acknowledgeAll(consumer.pop(sql(NORTH)));
        resetToStart();
        assertThat(bodies(consumer.pop(sql(NORTH)))).containsExactly("wanted");
        assertThat(skipped()).isEqualTo(2000);
    }

    private int acknowledgeBatch(int count) {
        var bits = new BitSet();
        bits.set(0, count);
        var body = "{\"acks\":[{\"c\":\"g\",\"t\":\"T\",\"b\":\""
                + Base64.getEncoder().encodeToString(bits.toByteArray()) + "\"}]}";
        return world.ask(
                        world.leader(),
                        consumer.line(),
                        RequestCode.BATCH_ACK_MESSAGE,
                        Fields.NONE,
                        ConsumerWorld.bytes(body))
                .code();
    }

    @Test
    void a_batch_of_acknowledgements_is_bounded() {
        start(1);
        fill(0, 10_000, 500, 1);
        consumer.pop(consumer.request("T").add("exp", "north"));
        assertThat(acknowledgeBatch(AckHandler.MAX_BATCH_MESSAGES)).isZero();
        assertThat(acknowledgeBatch(AckHandler.MAX_BATCH_MESSAGES + 1)).isEqualTo(ResponseCode.INVALID_PARAMETER);
    }

    @Test
    void an_attempt_id_is_bounded() {
        start(1);
        var longest = "a".repeat(PopRules.MAX_ATTEMPT_ID_CHARACTERS);
        assertThat(consumer.pop(consumer.request("T").add("attemptId", longest)).code())
                .isEqualTo(ResponseCode.POLLING_TIMEOUT);
        assertThat(consumer.pop(consumer.request("T").add("attemptId", longest + "a"))
                        .code())
                .isEqualTo(ResponseCode.INVALID_PARAMETER);
    }
}
