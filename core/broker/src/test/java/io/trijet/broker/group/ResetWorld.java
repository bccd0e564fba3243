// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// A queue with ten messages, for tests of resets against the habits of the official clients. The consumer is connected
/// to a follower.
abstract class ResetWorld {
    static final MessageQueue QUEUE = new MessageQueue("T", ConsumerWorld.SHARD, 0);

    final ConsumerWorld world;
    final ConsumerWorld.Node node;
    final ClientLine consumer;
    String group = "g";

    ResetWorld() {
        this(ConsumerWorld.of(ReplicationMode.RAFT, 3));
    }

    ResetWorld(ConsumerWorld world) {
        this.world = world;
        node = IntStream.range(0, 3)
                .mapToObj(world::node)
                .filter(each -> !each.leads())
                .findFirst()
                .orElseThrow();
        consumer = world.connect();
        world.createTopic("T", 1);
        for (int i = 0; i < 10; i++) world.send("T", 0, "m" + i);
        pass(5, () -> {});
    }

    /// Lets time pass while the consumer stays registered, and does something every five seconds.
    void pass(int seconds, Runnable habit) {
        for (int passed = 0; passed < seconds; passed += 5) {
            world.heartbeat(node, consumer, "c1", group, "T", "*");
            world.world.runFor(5 * SECOND);
            habit.run();
        }
    }

    void reset(long offset) {
        assertThat(tryReset(offset).code()).isZero();
    }

    Frame tryReset(long offset) {
        var fields = Fields.of("topic", "T", "group", group, "timestamp", "0", "queueId", "0", "offset", "" + offset);
        return world.ask(world.leader(), world.connect(), RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, fields);
    }

    Fields.Builder queue() {
        return Fields.builder().add("consumerGroup", group).add("topic", "T").add("queueId", 0);
    }

    void commit(ClientLine line, long offset) {
        var fields = queue().add("commitOffset", offset).build();
        assertThat(world.ask(node, line, RequestCode.UPDATE_CONSUMER_OFFSET, fields)
                        .code())
                .isZero();
    }

    long query(ClientLine line) {
        return number(world.ask(node, line, RequestCode.QUERY_CONSUMER_OFFSET, queue().build()), "offset");
    }

    String pull(ClientLine line, long offset) {
        return pull(node, line, offset);
    }

    String pull(ConsumerWorld.Node at, ClientLine line, long offset) {
        var fields = ConsumerWorld.pull(group, "T", 0, offset, PullSysFlag.SUBSCRIPTION, 0, "*", 1);
        var answer = world.ask(at, line, RequestCode.PULL_MESSAGE, fields);
        return (answer.code() == ResponseCode.PULL_OFFSET_MOVED ? "moved to " : "read to ")
                + number(answer, "nextBeginOffset");
    }

    void follow(long from, long to) {
        assertThat(pull(consumer, from)).isEqualTo("moved to " + to);
        assertThat(pull(consumer, to)).isEqualTo("read to 10");
    }

    long committed() {
        var answer = world.ask(
                world.leader(), world.connect(), RequestCode.GET_CONSUME_STATS, Fields.of("consumerGroup", group));
        return Objects.requireNonNull(
                        ConsumeStats.fromJson(Json.read(answer.body())).queues().get(QUEUE))
                .consumerOffset();
    }

    List<String> pending() {
        var answer =
                world.ask(world.leader(), world.connect(), RequestCode.GET_ACCOUNTS, Fields.of("consumerGroup", group));
        return Accounts.fromJson(Json.read(answer.body())).resets().stream()
                .map(reset -> reset.reason().label())
                .toList();
    }

    List<Frame> pushes() {
        return consumer.pushes().stream()
                .filter(push -> push.code() == RequestCode.RESET_CONSUMER_CLIENT_OFFSET)
                .toList();
    }

    void replaceLeader() {
        world.leader().kill();
        pass(5, () -> {});
    }
}
