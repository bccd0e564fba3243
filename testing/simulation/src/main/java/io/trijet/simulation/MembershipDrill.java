// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.simulation.checker.QueueId;
import java.util.List;

/// Two ordered remoting consumers join and leave their group at different nodes. Two others compete for a queue's lock;
/// they never unregister, which would release it.
final class MembershipDrill implements Drill {
    private static final String GROUP = "ordered";

    /// How long a consumer relies on its lock after renewing it.
    private static final long LOCK_NANOS = 30 * RunPlan.SECOND;

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private String owner = "third";
    private long lockedNanos;

    MembershipDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "members");
        queue = stage.createQueue("sequence", "", GROUP);
    }

    @Override
    public void run() {
        takeLock();
        recheck();
    }

    @Override
    public void recheck() {
        passLockOn();
        var leaveFirst = join("first");
        var leaveSecond = join("second");
        expectMembers(List.of("first", "second"));
        leaveFirst.run();
        expectMembers(List.of("second"));
        leaveSecond.run();
    }

    private void passLockOn() {
        var rival = owner.equals("third") ? "fourth" : "third";
        if (stage.world.nanos() - lockedNanos < LOCK_NANOS)
            stage.expect("a locked queue has one owner", lock(rival), false);
        client.succeed(queue.broker(), ClientRequests.lock(RequestCode.UNLOCK_BATCH_MQ, GROUP, owner, queue));
        owner = rival;
        takeLock();
    }

    private void takeLock() {
        lockedNanos = stage.world.nanos();
        stage.expect("a free queue can be locked", lock(owner), true);
    }

    /// Tries to lock the queue, and returns true on success. Like older clients, it names the broker only in the
    /// request body.
    private boolean lock(String clientId) {
        var response = client.call(
                stage.any(stage.cluster.members()),
                ClientRequests.lock(RequestCode.LOCK_BATCH_MQ, GROUP, clientId, queue));
        return !LockedQueues.fromJson(Json.read(response.body())).queues().isEmpty();
    }

    /// Sends a full heartbeat and a short one, and returns an action that unregisters the client.
    private Runnable join(String clientId) {
        var consumer = new BlockingClient(stage, clientId);
        var node = stage.any(stage.cluster.members());
        consumer.call(node, heartbeat(clientId, List.of(Subscription.ofTags(queue.topic(), "red", 1))));
        consumer.call(node, heartbeat(clientId, List.of()));
        return () -> consumer.call(
                node,
                ClientRequests.of(
                        RequestCode.UNREGISTER_CLIENT,
                        "clientID",
                        clientId,
                        "consumerGroup",
                        GROUP,
                        "producerGroup",
                        GROUP));
    }

    private static SimulatedClient.RequestSpec heartbeat(String clientId, List<Subscription> subscriptions) {
        var registration = new ConsumerRegistration(
                GROUP,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                subscriptions);
        return ClientRequests.of(new ConsumerRequest.SendHeartbeat(
                new Heartbeat(clientId, List.of(GROUP), List.of(registration), 1, subscriptions.isEmpty())));
    }

    private void expectMembers(List<String> expected) {
        stage.pass(1_000);
        for (var node : stage.cluster.members()) {
            var ids = NameList.fromJson("consumerIdList", ask(node, RequestCode.GET_CONSUMER_LIST_BY_GROUP))
                    .names();
            stage.expect(
                    "every node knows a group's members", ids.stream().sorted().toList(), expected);
            var group = ConsumerConnections.fromJson(ask(node, RequestCode.GET_CONSUMER_CONNECTION_LIST));
            var filters =
                    group.subscriptions().stream().map(Subscription::expression).toList();
            stage.expect("a short heartbeat keeps the subscriptions", filters, List.of("red"));
        }
    }

    private JsonValue ask(SimulatedMember node, int code) {
        var response = client.call(node, ClientRequests.of(code, "consumerGroup", GROUP));
        stage.require(
                "every node describes a group",
                response.code() == ResponseCode.SUCCESS,
                String.valueOf(response.remark()));
        return Json.read(response.body());
    }
}
