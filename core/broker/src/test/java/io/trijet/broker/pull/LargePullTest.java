// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.number;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Subscription;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.index.QueueEntry;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Pulls on nodes whose limits for one response are at their maximum.
final class LargePullTest {
    private final ConsumerWorld world = ConsumerWorld.of(
            ReplicationMode.RAFT,
            3,
            limits -> limits.with(Limit.MAX_PULL_MESSAGES, 1024).with(Limit.MAX_PULL_BYTES, 8 << 20));
    private ConsumerWorld.Node leader = world.leader();
    private final MemoryBudget memory = leader.broker().parts().environment().memory();
    private final ClientLine consumer = world.connect();

    LargePullTest() {
        world.createTopic("T", 1);
    }

    private static Fields.Builder from(long offset) {
        return Fields.builder().addAll(pull("g", "T", 0, offset, 4, 0, "*", 1)).add("maxMsgNums", 5000);
    }

    private Frame ask(Fields.Builder pull) {
        return world.ask(leader, consumer, RequestCode.PULL_MESSAGE, pull.build());
    }

    private Frame pop() {
        var pop = Fields.builder()
                .add("consumerGroup", "poppers")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", 1000)
                .add("invisibleTime", 60_000)
                .add("pollTime", 0);
        return world.ask(leader, consumer, RequestCode.POP_MESSAGE, pop.build());
    }

    private void sendBatch(int count) {
        world.sendBatch(
                "T", 0, IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new));
    }

    private void send(int count, int bytes) {
        for (int i = 0; i < count; i++) world.send("T", 0, "x".repeat(bytes));
    }

    @Test
    @Tag("limit:max-pull-messages")
    void a_pull_returns_1024_messages_or_as_many_as_it_requests() {
        sendBatch(1025);

        var first = ask(from(0));

        assertThat(messages(first)).hasSize(1024);
        assertThat(bodies(ask(from(number(first, "nextBeginOffset"))))).containsExactly("1024");
        assertThat(messages(ask(from(0).add("maxMsgNums", 100)))).hasSize(100);
    }

    @Test
    @Tag("limit:max-pull-bytes")
    void a_pull_returns_8_mebibytes_or_as_much_as_it_requests() {
        send(1, 1);
        int overhead = (int) ask(from(0)).body().byteSize() - 1;
        send(32, (256 << 10) - overhead);
        send(1, 1);

        assertThat(ask(from(1)).body().byteSize()).isEqualTo(8 << 20);
        assertThat(ask(from(1).add("maxMsgBytes", 1 << 20)).body().byteSize()).isEqualTo(1 << 20);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUESTS", "NETWORK"})
    void a_node_that_is_short_of_memory_returns_the_default_size(MemoryShare share) {
        send(10, 100_000);
        assertThat(messages(ask(from(0)))).hasSize(10);

        memory.open(share == MemoryShare.REQUESTS ? MemoryHolder.HTTP_RESPONSES : MemoryHolder.CLIENT_BUFFERS)
                .set(memory.limitBytes(share) - (1 << 20));

        assertThat(messages(ask(from(0)))).hasSize(2);
    }

    @Test
    void a_client_with_unread_responses_gets_smaller_ones() {
        send(10, 100_000);

        consumer.spareBytes = 550_000;
        assertThat(messages(ask(from(0)))).hasSize(5);
        consumer.spareBytes = 0;
        assertThat(messages(ask(from(0)))).hasSize(2);
    }

    @Test
    void pops_keep_the_default_limits() {
        sendBatch(64);
        send(3, 100_000);

        assertThat(IntStream.range(0, 3).map(_ -> messages(pop()).size())).containsExactly(32, 32, 2);
    }

    @Test
    void a_change_applies_to_the_next_pull_and_pop() {
        // Only restarted nodes of this world accept changes of settings.
        for (int i = 0; i < 3; i++) world.node(i).restartWith(settings -> settings);
        world.world.runFor(10 * ConsumerWorld.SECOND);
        leader = world.leader();
        sendBatch(100);

        world.ask(
                leader,
                consumer,
                RequestCode.UPDATE_BROKER_CONFIG,
                Fields.NONE,
                ConsumerWorld.bytes("max-pull-messages=7"));

        assertThat(messages(ask(from(0)))).hasSize(7);
        assertThat(messages(pop())).hasSize(7);
        assertThat(ConsumerWorld.text(world.ask(leader, consumer, RequestCode.GET_BROKER_CONFIG, Fields.NONE)
                        .body()))
                .contains("maxTransferCountOnMessageInMemory=7\n", "maxTransferBytesOnMessageInMemory=8388608\n");
    }

    @Test
    void each_replica_applies_its_own_limit() {
        var follower = world.node(world.node(0).leads() ? 1 : 0);
        follower.restartWith(settings -> settings.with(settings.limits().with(Limit.MAX_PULL_MESSAGES, 50)));
        sendBatch(200);
        assertThat(messages(ask(from(0)))).hasSize(200);
        world.settle();

        assertThat(messages(world.ask(follower, consumer, RequestCode.PULL_MESSAGE, from(0).build())))
                .hasSize(50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"even", "TAGS = 'even'"})
    void a_filter_gets_large_responses_and_the_same_messages_from_a_cold_disk(String filter) {
        for (int i = 0; i < 200; i++)
            world.send("T", 0, "m" + i, "TAGS\u0001" + (i % 2 == 0 ? "even" : "odd") + "\u0002");
        var type = filter.contains("=") ? "SQL92" : "TAG";
        var cached = bodies(ask(from(0).add("subscription", filter).add("expressionType", type)));
        world.settle();
        var cache = leader.machine.disk().pageCache();
        cache.coldReadTakes(MILLI);

        var cold = new ArrayList<String>();
        for (long next = 0; next < 200; ) {
            cache.evictAll();
            var answer = ask(from(next).add("subscription", filter).add("expressionType", type));
            cold.addAll(bodies(answer));
            next = number(answer, "nextBeginOffset");
        }

        assertThat(cached).hasSize(100).isEqualTo(cold);
        assertThat(cache.loadCount()).isPositive();
    }

    @Test
    void a_filtered_pull_reads_a_bounded_number_of_ranges_from_one_batch() {
        var scan = new PullScan(0, Subscription.ofTags("T", "even", 1), new PullScan.Room(1024, 8 << 20));

        scan.examine(IntStream.range(0, 2000)
                .mapToObj(i -> new QueueEntry(0, 100L * (i + 1), 100, (i % 2 == 0 ? "even" : "odd").hashCode()))
                .toList());

        assertThat(scan.stretches()).hasSize(32);
        assertThat(scan.nextOffset()).isEqualTo(64);
    }
}
