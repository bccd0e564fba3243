// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.KeyPlacement;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.ResultCodec;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.simulation.SimulatedClient.Reply;
import io.trijet.simulation.SimulatedClient.RequestSpec;
import io.trijet.simulation.checker.FifoRoutes;
import io.trijet.simulation.checker.Violation;
import java.util.function.Consumer;

/// A FIFO topic in a cluster that gains a shard. An operator creates it on the initial shards, changes its queues, and
/// closes and opens shards; automatic topic creation tries to spread it; a producer keeps querying its route.
final class SimulatedFifoTopic {
    private static final String TOPIC = "fifo";
    private static final int MAX_QUEUES = 6;
    private static final long TIMEOUT_NANOS = RunPlan.SECOND;
    private static final long MAX_PAUSE_NANOS = 2 * RunPlan.SECOND;
    private static final long RETRY_NANOS = 100 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final SimulatedClient client;
    private final FifoRoutes routes;
    private boolean isOver;

    SimulatedFifoTopic(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        client = new SimulatedClient(cluster, new NodeId("fifo operator"));
        routes = new FifoRoutes(violated);
    }

    void start() {
        if (!cluster.plan().faults().contains(Fault.ADD_SHARD)) return;
        create(0);
        askForRoute();
    }

    /// Stops sending requests.
    void finish() {
        isOver = true;
    }

    private void create(int shard) {
        var shards = cluster.initialShards();
        if (shard == shards.size()) change();
        else untilDone(resize(shards.get(shard)), () -> create(shard + 1));
    }

    private void change() {
        var shards = cluster.initialShards();
        var broker = shards.get(client.chance().nextInt(shards.size()));
        var named = Fields.of("brokerName", broker);
        var request = switch (client.chance().nextInt(5)) {
            case 0 -> ask(RequestCode.WIPE_WRITE_PERM_OF_BROKER, named);
            case 1 -> ask(RequestCode.ADD_WRITE_PERM_OF_BROKER, named);
            case 2 ->
                ask(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        topic(1).add("trijetIfMissing", true).build());
            default -> resize(broker);
        };
        client.request(anyMember(), request, _ -> later(client.chance().nextLong(MAX_PAUSE_NANOS), this::change));
    }

    private RequestSpec resize(String broker) {
        int queues = 1 + client.chance().nextInt(MAX_QUEUES);
        routes.requested(broker, queues);
        var fields = topic(queues).add("bname", broker).add("attributes", "+message.type=FIFO");
        return ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build());
    }

    private static Fields.Builder topic(int queues) {
        return Fields.builder()
                .add("topic", TOPIC)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", MAX_QUEUES)
                .add("writeQueueNums", queues)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG");
    }

    private void untilDone(RequestSpec request, Runnable then) {
        client.request(anyMember(), request, reply -> {
            boolean isDone = reply instanceof Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS;
            later(RETRY_NANOS, isDone ? then : () -> untilDone(request, then));
        });
    }

    private void askForRoute() {
        var request = ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", TOPIC, "trijetOwnBrokers", "true"));
        client.request(anyMember(), request, reply -> {
            if (reply instanceof Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS) {
                var route = TopicRoute.fromJson(Json.read(frame.body()));
                routes.returned(route, KeyPlacement.of(ResultCodec.routed(Response.of(frame))));
            }
            later(RETRY_NANOS, this::askForRoute);
        });
    }

    private SimulatedMember anyMember() {
        return cluster.members().get(client.chance().nextInt(cluster.members().size()));
    }

    private void later(long nanos, Runnable step) {
        cluster.world().after(nanos, () -> {
            if (!isOver) step.run();
        });
    }

    private static RequestSpec ask(int code, Fields fields) {
        return new RequestSpec(code, fields, Response.NO_BODY, TIMEOUT_NANOS);
    }
}
