// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests of consumers at a leader that has too many unacknowledged appends.
final class BusyLeaderTest {
    private static final int ROUND_REQUESTS = 500;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void only_invisible_time_renewals_may_exceed_the_limit_of_unacknowledged_appends(boolean isRenewal) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1));
        var change = popOne(world).add("trijetSameHandle", isRenewal).build();
        var line = world.connect();

        world.postSend(world.leader(), line, "T", 0, "unacknowledged", "");
        var response = world.ask(world.leader(), line, RequestCode.CHANGE_MESSAGE_INVISIBLETIME, change);

        assertThat(response.code()).isEqualTo(isRenewal ? ResponseCode.SUCCESS : ResponseCode.SYSTEM_BUSY);
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.CHANGE_MESSAGE_INVISIBLETIME, RequestCode.ACK_MESSAGE, RequestCode.POP_MESSAGE})
    void forwarded_requests_stay_within_the_memory_budget_while_commits_stall(int code) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        var change = popOne(world).add("trijetSameHandle", true).build();
        world.createTopic("unread", 1);
        boolean isPop = code == RequestCode.POP_MESSAGE;
        var request = isPop ? fields("unread").add("maxMsgNums", 1).build() : change;
        var follower = followers(world).getFirst();
        var memory = world.leader().broker().parts().environment().memory();
        long limit = memory.limitBytes(MemoryShare.REQUESTS);
        var others = memory.open(MemoryHolder.HTTP_RESPONSES);
        others.set(limit - (1 << 20));

        stallWith(world, line -> world.post(follower, line, code, request));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isBetween(limit, limit + 4096);
        assertThat(world.ask(follower, world.connect(), code, request).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);

        endStall(world);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(others.heldBytes());
        assertThat(world.ask(follower, world.connect(), code, request).code())
                .isEqualTo(isPop ? ResponseCode.POLLING_TIMEOUT : ResponseCode.SUCCESS);
    }

    @Test
    void waiting_queries_count_in_the_budget_and_are_rejected_as_busy_in_a_long_stall() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var leader = world.leader();
        var memory = leader.broker().parts().environment().memory();
        var query = Fields.of("consumerGroup", "nobody");

        world.postSend(leader, world.connect(), "T", 0, "stalled", "");
        stallWith(world, line -> world.post(leader, line, RequestCode.GET_CONSUME_STATS, query));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isBetween(3L << 20, 4L << 20);
        world.world.runFor(3 * SECOND);
        assertThat(world.ask(leader, world.connect(), RequestCode.GET_CONSUME_STATS, query)
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);

        endStall(world);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isZero();
        assertThat(world.ask(leader, world.connect(), RequestCode.GET_CONSUME_STATS, query)
                        .code())
                .isZero();
    }

    @Test
    void one_pop_dead_letters_more_messages_than_may_be_unacknowledged() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, 4));
        world.createTopic("T", 1);
        world.settle();
        var client = new PoppingClient(world, "g");
        client.configure("\"retryMaxTimes\":0");
        for (int i = 0; i < 30; i++) world.send("T", 0, "m" + i);
        assertThat(client.popBodies("T")).hasSize(30);
        client.fail();

        assertThat(client.popBodies("T")).isEmpty();
        world.world.runFor(2 * SECOND);

        assertThat(world.leader().count(BrokerMetric.MESSAGES_DEAD)).isEqualTo(30);
    }

    @Test
    void lock_requests_do_not_pile_up_while_commits_stall() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var leader = world.leader();
        world.heartbeat(leader, world.connect(), "c", "g", "T", "*");
        world.settle();
        var queues = List.of(new MessageQueue("T", ConsumerWorld.SHARD, 0));
        var lock = new QueueLockRequest("g", "c", queues).encode();

        stallWith(world, line -> world.post(leader, line, RequestCode.LOCK_BATCH_MQ, Fields.NONE, lock));
        assertThat(leader.machine.meter().gauge(BrokerMetric.SENDS_WAITING)).isBetween(1L, 2L * ROUND_REQUESTS);

        endStall(world);
        var response = world.ask(leader, world.connect(), RequestCode.LOCK_BATCH_MQ, Fields.NONE, lock);
        assertThat(LockedQueues.fromJson(Json.read(response.body())).queues()).isEqualTo(queues);
    }

    @Test
    void failures_in_a_group_without_retries_do_not_pile_up_while_commits_stall() {
        var world =
                ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, 100));
        popOne(world);
        new PoppingClient(world, "g").configure("\"retryQueueNums\":0");
        var leader = world.leader();
        long offset = SmallLog.oldest(world, "T").getFirst().physicalOffset();
        var failure = Fields.of("offset", Long.toString(offset), "group", "g", "delayLevel", "0");

        stallWith(world, line -> world.post(leader, line, RequestCode.CONSUMER_SEND_MSG_BACK, failure));

        assertThat(leader.machine.meter().gauge(BrokerMetric.SENDS_WAITING)).isEqualTo(100);
    }

    @Test
    void pulls_that_a_reset_moves_stay_within_the_memory_budget_while_commits_stall() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        popOne(world);
        var leader = world.leader();
        var reset = Fields.of("topic", "T", "group", "g", "timestamp", "0");
        new PoppingClient(world, "g").configure("\"retryMaxTimes\":16");
        assertThat(world.ask(leader, world.connect(), RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset)
                        .code())
                .isZero();
        var memory = leader.broker().parts().environment().memory();
        long limit = memory.limitBytes(MemoryShare.REQUESTS);
        var others = memory.open(MemoryHolder.HTTP_RESPONSES);
        others.set(limit - (2 << 20));
        var pull = ConsumerWorld.pull("g", "T", 0, 1, 4, 0, "*", 0);
        assertThat(world.ask(leader, world.connect(), RequestCode.PULL_MESSAGE, pull)
                        .code())
                .isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        world.postSend(leader, world.connect(), "T", 0, "stalled", "");

        stallWith(world, line -> world.post(leader, line, RequestCode.PULL_MESSAGE, pull));

        assertThat(leader.machine.meter().gauge(BrokerMetric.SENDS_WAITING)).isBetween(2L, 5L * ROUND_REQUESTS);
        endStall(world);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(others.heldBytes());
    }

    /// Stalls the followers' disks, and posts ten rounds of requests. Each round is given up before the next.
    private static void stallWith(ConsumerWorld world, Consumer<ClientLine> post) {
        followers(world).forEach(node -> node.machine.disk().fsyncTakes(40 * SECOND, 40 * SECOND));
        for (int round = 0; round < 10; round++) {
            var line = world.connect();
            for (int i = 0; i < ROUND_REQUESTS; i++) post.accept(line);
            world.world.runFor(3 * SECOND);
        }
    }

    private static void endStall(ConsumerWorld world) {
        followers(world).forEach(node -> node.machine.disk().fsyncTakes(MILLI, MILLI));
        world.world.runFor(60 * SECOND);
    }

    private static List<ConsumerWorld.Node> followers(ConsumerWorld world) {
        return IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(node -> !node.leads())
                .toList();
    }

    /// Sends and pops a message, and returns the fields of a request about it.
    private static Fields.Builder popOne(ConsumerWorld world) {
        world.createTopic("T", 1);
        world.settle();
        world.send("T", 0, "held");
        var pop = fields("T").add("maxMsgNums", 1).build();
        var popped = world.ask(world.leader(), world.connect(), RequestCode.POP_MESSAGE, pop);
        world.settle();

        var handle = new ReceiptHandle(0, ConsumerWorld.number(popped, "popTime"), 60_000, ConsumerWorld.SHARD, 0, 0);
        return fields("T").add("offset", 0).add("extraInfo", handle.write());
    }

    private static Fields.Builder fields(String topic) {
        return Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", topic)
                .add("queueId", 0)
                .add("invisibleTime", 60_000);
    }
}
