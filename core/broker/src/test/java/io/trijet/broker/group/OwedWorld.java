// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Three `raft` nodes with the group `g` and the topic `T`, which keeps its messages for an hour.
final class OwedWorld {
    static final int NODES = 3;

    final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, NODES);
    private ClientLine member = world.connect();

    OwedWorld() {
        world.createTopic("T", 1, "+reserve.time=1");
        world.createTopic("other", 1);
    }

    void createGroup() {
        var body = ConsumerWorld.bytes("{\"groupName\":\"g\"}");
        var code = RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP;
        assertThat(world.ask(world.leader(), world.connect(), code, Fields.NONE, body)
                        .code())
                .isZero();
    }

    void send(String tag, int count) {
        for (int i = 0; i < count; i++)
            assertThat(world.send("T", 0, "m", "TAGS\u0001" + tag + "\u0002").code())
                    .isZero();
    }

    Frame ask(int code, Fields fields) {
        var answer = world.ask(world.leader(), world.connect(), code, fields);
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    private static Fields.Builder queue() {
        return Fields.builder().add("consumerGroup", "g").add("topic", "T").add("queueId", 0);
    }

    void commit(long offset) {
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                queue().add("commitOffset", offset).build());
    }

    long offset() {
        return ConsumerWorld.number(ask(RequestCode.QUERY_CONSUMER_OFFSET, queue().build()), "offset");
    }

    /// Runs a member that subscribes to one topic.
    void run(MessageModel model, String topic, int seconds) {
        for (int passed = 0; passed < seconds; passed += 10) {
            world.heartbeat(world.leader(), member, "c", "g", model, Subscription.ofTags(topic, "*", 1));
            pass(10);
        }
    }

    void stop() {
        var fields = Fields.of("clientID", "c", "consumerGroup", "g");
        world.ask(world.leader(), member, RequestCode.UNREGISTER_CLIENT, fields);
        member = world.connect();
    }

    void pass(int seconds) {
        world.world.runFor(seconds * SECOND);
    }

    void restartLeader() {
        var leader = world.leader();
        leader.kill();
        pass(10);
        leader.start();
        pass(10);
    }

    void expireAll() {
        for (int node = 0; node < NODES; node++)
            world.node(node).machine().clock().jumpWall(Duration.ofHours(2).toMillis());
        pass(40);
        var range = Objects.requireNonNull(view(0).ranges().get(new QueueKey("T", 0)));
        assertThat(range.minOffset()).isEqualTo(range.maxOffset());
    }

    NodeView.ShardView view(int node) {
        return world.node(node).broker().view().shards().getFirst();
    }

    private Accounts accounts() {
        return Accounts.fromJson(Json.read(
                ask(RequestCode.GET_ACCOUNTS, Fields.of("consumerGroup", "g")).body()));
    }

    long dropped() {
        return accounts().drops().stream().mapToLong(Drop::count).sum();
    }

    /// Checks the sources of the metrics on every node, and the account that commands show.
    void assertOwed(long expected) {
        pass(2);
        for (int node = 0; node < NODES; node++) {
            var lags = new ArrayList<NodeView.Lag>();
            view(node).forEachLag(lags::add);
            assertThat(lags.stream().mapToLong(NodeView.Lag::messages).sum())
                    .as("lag")
                    .isEqualTo(expected);
            assertThat(owed(view(node).accounts().byGroup().apply("g")))
                    .as("owed")
                    .isEqualTo(expected);
        }
        assertThat(owed(accounts().accounts())).as("account").isEqualTo(expected);
    }

    /// Like `assertOwed`, and also checks RocketMQ's query.
    void assertLag(long expected) {
        assertOwed(expected);
        var body = ask(RequestCode.GET_CONSUME_STATS, Fields.of("consumerGroup", "g"))
                .body();
        var queues = ConsumeStats.fromJson(Json.read(body)).queues().values();
        assertThat(queues.stream()
                        .mapToLong(queue -> queue.brokerOffset() - queue.consumerOffset())
                        .sum())
                .as("progress")
                .isEqualTo(expected);
    }

    private static long owed(List<Account> accounts) {
        return accounts.stream().mapToLong(Account::owed).sum();
    }
}
