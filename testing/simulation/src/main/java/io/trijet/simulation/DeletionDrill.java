// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.view.NodeView;
import io.trijet.simulation.checker.QueueId;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Deletes a topic and a consumer group that have offsets, locks and unacknowledged messages. Nothing of them may
/// remain or return, and a topic and a group with similar names must lose nothing.
final class DeletionDrill implements Drill {
    private static final String GROUP = "team";
    private static final String OTHER_GROUP = "team2";

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final String shard;
    private final QueueId deleted;
    private final QueueId other;
    private final List<String> sentSince = new ArrayList<>();

    DeletionDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "deleter");
        deleted = stage.createQueue("draft", ClientRequests.KEPT, GROUP, OTHER_GROUP);
        shard = deleted.broker();
        other = new QueueId(shard, "drafts", 0);
        stage.create(other.topic(), ClientRequests.KEPT);
    }

    @Override
    public void run() {
        use(deleted);
        use(other);
        client.send(
                deleted,
                "due after the deletion",
                8,
                MessageProperties.of(PropertyNames.TIMER_DELAY_SECONDS, Integer.toString(stage.chance.nextInt(4, 30))));
        if (stage.chance.nextBoolean()) client.fill(deleted, 4);
        stage.pass(stage.chance.nextInt(3_000));
        for (var each : stage.cluster.shards()) {
            client.succeed(each, ClientRequests.of(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", deleted.topic()));
            client.succeed(
                    each,
                    ClientRequests.of(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", GROUP, "cleanOffset", "true"));
        }
        var pull = ClientRequests.pull(OTHER_GROUP, deleted, 0, 0);
        client.expect("a deleted topic is not served", ResponseCode.TOPIC_NOT_EXIST, shard, pull);
        var names = NameList.fromJson(
                "topicList", client.json(shard, ClientRequests.of(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER)));
        var listed = names.names().stream()
                .filter(name -> name.startsWith(deleted.topic()))
                .toList();
        stage.expect("a deleted topic is not listed", listed, List.of(other.topic()));
        stage.create(deleted.topic(), ClientRequests.KEPT);
        recheck();
    }

    private void use(QueueId queue) {
        client.send(queue, "old");
        for (var group : List.of(GROUP, OTHER_GROUP)) {
            client.succeed(shard, ClientRequests.pop(group, queue, PopGroup.FOREVER_MILLIS, 500));
            client.succeed(shard, ClientRequests.lock(RequestCode.LOCK_BATCH_MQ, group, "owner", queue));
        }
    }

    @Override
    public void recheck() {
        if (stage.chance.nextBoolean()) {
            sentSince.add("new-" + sentSince.size());
            client.send(deleted, sentSince.getLast());
        }
        stage.expect(
                "a recreated topic has only its new messages", BlockingClient.ids(client.read(deleted)), sentSince);
        stage.expect("another topic keeps its messages", BlockingClient.ids(client.read(other)), List.of("old"));
        // Wait for the followers to catch up.
        stage.pass(1_000);
        for (var member : stage.cluster.members())
            check(SimulatedCluster.shard(member, shard).orElseThrow());
    }

    private void check(NodeView.ShardView view) {
        var key = new QueueKey(other.topic(), 0);
        stage.expect("a deleted group leaves no state", queuesOf(view.state(), GROUP), Set.of());
        stage.expect("a deleted topic leaves no state", queuesOf(view.state(), OTHER_GROUP), Set.of(key));
        var lags = new ArrayList<NodeView.Lag>();
        view.forEachLag(OTHER_GROUP, lags::add);
        stage.expect(
                "another group keeps its unacknowledged message",
                lags,
                List.of(new NodeView.Lag(OTHER_GROUP, key, 0, 1, 1)));
    }

    private static Set<QueueKey> queuesOf(BrokerState state, String group) {
        var queues = new TreeSet<>(state.offsetsOf(group).keySet());
        queues.addAll(state.deliveriesOf(group).keySet());
        queues.addAll(state.lockedQueues(group));
        return queues;
    }
}
