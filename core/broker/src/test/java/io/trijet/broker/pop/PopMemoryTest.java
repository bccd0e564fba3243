// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Subscription;
import io.trijet.replication.ReplicationMode;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PopMemoryTest {
    private static final int MINIMUM_BYTES = 1 << 20;
    private static final int BODY_BYTES = 256 << 10;
    /// So many fill the memory.
    private static final int AT_ONCE = PopMemory.MAX_BYTES.standard() / BODY_BYTES;

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    private final MemoryBudget memory =
            world.leader().broker().parts().environment().memory();

    @Test
    void waiting_pops_are_counted_until_they_are_sent_on_to_the_next_leader() {
        world.createTopic("T", 1);
        var consumer = new PoppingClient(world, "g");
        consumer.popBodies("T");
        var pops = IntStream.range(0, 2 * WaitingPops.MAX_SENT_ON.standard() + 1)
                .mapToObj(_ -> consumer.post(consumer.request("T").add("pollTime", 20_000)))
                .toList();
        world.settle();
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isGreaterThan(500L * pops.size());
        var next = world.node(world.node(0).leads() ? 1 : 0);
        world.leader().broker().transfer(ConsumerWorld.SHARD, next.machine.id(), _ -> {});
        world.world.runFor(4 * ConsumerWorld.SECOND);
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isZero();
        for (int pop : pops)
            assertThat(consumer.line().answer(pop).orElseThrow().code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pops_above_the_bound_read_their_messages_only_after_earlier_ones_are_answered(boolean isShareFull) {
        world.createTopic("T", 1);
        int count = 2 * AT_ONCE + 1;
        for (int i = 0; i <= count; i++) world.send("T", 0, "x".repeat(BODY_BYTES));
        var consumer = new PoppingClient(world, "g");
        world.heartbeat(world.leader(), consumer.line(), "c1", "g", "T", "*");
        assertThat(consumer.popBodies("T")).hasSize(1);

        var producers = memory.open(MemoryHolder.HTTP_RESPONSES);
        if (isShareFull) producers.set(memory.limitBytes(MemoryShare.REQUESTS));
        var pops = IntStream.range(0, count)
                .mapToObj(_ -> consumer.post(consumer.request("T")))
                .toList();
        long[] maxHeld = {0};
        world.world.runUntil(
                () -> {
                    long answered = pops.stream()
                            .filter(pop -> consumer.line().answer(pop).isPresent())
                            .count();
                    long read = world.leader().machine.meter().count(BrokerMetric.MESSAGES_OUT) - 1;
                    maxHeld[0] = Math.max(maxHeld[0], read - answered);
                    return answered == count;
                },
                5 * ConsumerWorld.SECOND);

        assertThat(maxHeld[0]).isEqualTo(isShareFull ? MINIMUM_BYTES / BODY_BYTES : AT_ONCE);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isZero();
        for (int pop : pops)
            assertThat(ConsumerWorld.messages(consumer.line().answer(pop).orElseThrow()))
                    .hasSize(1);
    }

    @Test
    void a_pop_that_waits_too_long_for_memory_is_rejected_without_taking_a_message() {
        world.createTopic("T", 1);
        for (int i = 0; i < AT_ONCE + 2; i++) world.send("T", 0, "x".repeat(BODY_BYTES));
        var consumer = new PoppingClient(world, "g");
        var request = consumer.request("T").add("invisibleTime", 600_000);
        assertThat(ConsumerWorld.messages(consumer.pop(request))).hasSize(1);
        long committedNanos = world.world.nanos() + 11 * ConsumerWorld.SECOND;
        for (int i = 0; i < 3; i++)
            if (!world.node(i).leads()) world.node(i).machine.disk().faults().stallUntil(committedNanos);
        for (int i = 0; i < AT_ONCE; i++) consumer.post(request);

        var late = consumer.pop(request);

        assertThat(late.code()).isEqualTo(ResponseCode.POLLING_FULL);
        assertThat(late.remark()).contains("for too long");
        assertThat(world.leader().count(BrokerMetric.PULLS_TOO_MANY)).isOne();
        world.world.runFor(4 * ConsumerWorld.SECOND);
        assertThat(ConsumerWorld.messages(consumer.pop(request)))
                .map(message -> message.queueOffset() + "/" + message.reconsumeTimes())
                .containsExactly(AT_ONCE + 1 + "/0");
    }

    @Test
    void a_forwarded_pop_counts_with_its_decoded_tags() {
        world.createTopic("T", 1);
        var consumer = new PoppingClient(world, "g");
        var follower = world.node(world.node(0).leads() ? 1 : 0);
        var ofFollower = follower.broker().parts().environment().memory();
        var tags = IntStream.range(0, 10_000).mapToObj(Integer::toString).collect(Collectors.joining("||"));
        var pop = consumer.request("T").add("pollTime", 1000).add("exp", tags);

        int number = world.post(follower, consumer.line(), RequestCode.POP_MESSAGE, pop.build());
        world.world.runFor(100 * ConsumerWorld.MILLI);

        assertThat(ofFollower.usedBytes(MemoryShare.POLLS))
                .isGreaterThan(Subscription.ofTags("T", tags, 0).roughBytes());
        world.settle();
        assertThat(consumer.line().answer(number).map(Frame::code)).hasValue(ResponseCode.POLLING_TIMEOUT);
        assertThat(ofFollower.usedBytes(MemoryShare.POLLS)).isZero();
    }

    @Test
    void notifications_await_the_commit_of_their_groups_start_only_within_the_budget() {
        world.createTopic("T", 1);
        var consumer = new PoppingClient(world, "g");
        consumer.configure("\"consumeEnable\":true");
        var producers = memory.open(MemoryHolder.HTTP_RESPONSES);
        producers.set(memory.limitBytes(MemoryShare.REQUESTS));
        var large = consumer.request("T").add("unknown", "x".repeat(60_000)).build();

        var notifications = IntStream.range(0, 100)
                .mapToObj(_ -> world.post(world.leader(), consumer.line(), RequestCode.NOTIFICATION, large))
                .toList();
        world.settle();

        var codes = notifications.stream()
                .map(one -> consumer.line().answer(one).orElseThrow().code())
                .toList();
        assertThat(codes).containsOnly(ResponseCode.SUCCESS, ResponseCode.SYSTEM_BUSY);
        assertThat(codes)
                .filteredOn(code -> code == ResponseCode.SUCCESS)
                .hasSizeLessThanOrEqualTo(1 + MINIMUM_BYTES / 60_000);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
    }

    @Test
    void a_pop_is_rejected_without_taking_a_message_while_even_the_overdraft_is_spent() {
        world.send("T", 0, "m");
        var consumer = new PoppingClient(world, "g");
        var others = memory.open(MemoryHolder.HTTP_RESPONSES);
        others.set(memory.limitBytes(MemoryShare.REQUESTS) + PopMemory.OVERDRAFT_BYTES + 1);

        assertThat(consumer.pop(consumer.request("T")).code()).isEqualTo(ResponseCode.POLLING_FULL);
        assertThat(world.leader().count(BrokerMetric.PULLS_TOO_MANY)).isOne();

        others.set(0);
        assertThat(consumer.popBodies("T")).containsExactly("m");
    }
}
