// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.world.LinkQuality;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One of the two clusters of a run with `Fault.MIRROR`, with its faults, and what its clients know of the topic.
final class MirroredSite {
    static final String TOPIC = SimulatedLoad.TOPIC;
    static final long TIMEOUT_NANOS = 3 * RunPlan.SECOND;
    private static final long AWAIT_NANOS = 90 * RunPlan.SECOND;
    private static final long RETRY_NANOS = 300 * RunPlan.MILLI;

    private final String name;
    private SimulatedCluster cluster;
    private final World world;
    private LivenessChecks demands;
    private final SimulatedOperator operator;
    private final SimulatedShardAddition addition;
    private SimulatedClient client;
    private final FaultInjector faults;
    private final SortedSet<QueueId> queues = new TreeSet<>();
    private TopicSetup setup;
    private boolean isSizedByOperator;

    /// Creates a site. `mirrors` are the machines on which the mirrors run.
    MirroredSite(String name, SimulatedCluster cluster, List<NodeId> mirrors) {
        this.name = name;
        this.cluster = cluster;
        world = cluster.world();
        demands = new LivenessChecks(cluster);
        operator = new SimulatedOperator(cluster);
        addition = new SimulatedShardAddition(cluster);
        client = new SimulatedClient(cluster, new NodeId("applications-" + name));
        faults = new FaultInjector(cluster, operator, mirrors);
        setup = new TopicSetup(client, List.of(), "", 0, Stream.empty());
    }

    String name() {
        return name;
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    /// Returns the queues that routes have listed so far.
    List<QueueId> queues() {
        return List.copyOf(queues);
    }

    void await(String what, BooleanSupplier holds) {
        demands.await(what + " at " + name, AWAIT_NANOS, holds);
    }

    void form() throws IOException {
        cluster.format();
        cluster.start();
        operator.start();
        await("the cluster forms", cluster::hasLeaders);
        pollRoute();
    }

    /// Replaces the site's cluster with a fault-free one at the same addresses.
    void replaceBy(SimulatedCluster successor) {
        cluster = successor;
        demands = new LivenessChecks(cluster);
        client = new SimulatedClient(cluster, client.self());
        setup = new TopicSetup(client, List.of(), "", 0, Stream.empty());
        queues.clear();
        await("the new cluster forms", cluster::hasLeaders);
    }

    private void pollRoute() {
        request(
                SimulatedCluster.SHARD,
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                Fields.of("topic", TOPIC, "acceptStandardJsonOnly", "true"),
                answer -> {
                    if (isSuccess(answer))
                        learn(TopicRoute.fromJson(Json.read(answer.orElseThrow().body())));
                    world.after(2 * RETRY_NANOS, this::pollRoute);
                });
    }

    /// Updates the known queues from a route. A route can show an uncommitted topic; if a crash loses it, a
    /// producer may recreate it with fewer queues. Queues that the operator created must stay, because the operator
    /// retries until the change is acknowledged.
    private void learn(TopicRoute route) {
        for (var counts : route.queues()) {
            var broker = counts.brokerName();
            if (!isSizedByOperator)
                queues.removeIf(queue -> queue.broker().equals(broker) && queue.queueId() >= counts.readQueues());
            for (int id = 0; id < counts.readQueues(); id++) queues.add(new QueueId(broker, TOPIC, id));
        }
    }

    void create(int queueCount, Stream<GroupConfig> groups) {
        isSizedByOperator = true;
        setup = new TopicSetup(client, List.of(TOPIC), "", queueCount, groups);
        setup.start();
        await("the topic is created", () -> setup.isDone() && !queues.isEmpty());
    }

    /// Creates the groups in the background, as the heartbeats of their consumers would.
    void register(Stream<GroupConfig> groups) {
        new TopicSetup(client, List.of(), "", 0, groups).start();
    }

    /// Adds a queue to the topic, unless the previous change is still in progress.
    void grow() {
        if (!setup.isDone()) return;
        isSizedByOperator = true;
        int count = 1 + queues.stream().mapToInt(QueueId::queueId).max().orElseThrow();
        setup = new TopicSetup(client, List.of(TOPIC), "", count + 1, Stream.empty());
        setup.start();
        cluster.situations().met(Situation.TOPIC_EDITED);
    }

    void startFaults() {
        cluster.degradeLinks();
        faults.start();
        addition.start();
    }

    void repair() {
        faults.repair();
        cluster.network().quality(LinkQuality.PERFECT);
        addition.finish();
    }

    void awaitHealthy() {
        await(
                "all is whole again",
                () -> cluster.members().stream().noneMatch(SimulatedMember::isLeaving)
                        && cluster.hasLeaders()
                        && addition.isDone()
                        && setup.isDone());
    }

    /// Sends the request to the current leader. `whenDone` gets no frame if there was no response.
    void request(String broker, SimulatedClient.RequestSpec request, Consumer<Optional<Frame>> whenDone) {
        cluster.leader(broker)
                .ifPresentOrElse(
                        leader -> client.request(
                                leader,
                                request,
                                reply -> whenDone.accept(
                                        reply instanceof SimulatedClient.Reply.Answered(var frame)
                                                ? Optional.of(frame)
                                                : Optional.empty())),
                        () -> world.after(RETRY_NANOS, () -> whenDone.accept(Optional.empty())));
    }

    void request(String broker, int code, Fields fields, Consumer<Optional<Frame>> whenDone) {
        request(broker, new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, TIMEOUT_NANOS), whenDone);
    }

    static boolean isSuccess(Optional<Frame> answer) {
        return answer.filter(frame -> frame.code() == ResponseCode.SUCCESS).isPresent();
    }

    /// Repeats the request until the response has one of the given codes. Advances time, so it must not be called
    /// from a simulated event.
    Frame call(String broker, int code, Fields fields, Integer... codes) {
        var answers = new ArrayList<Frame>();
        requestUntil(broker, code, fields, List.of(codes), answers);
        await("request " + code + " " + fields + " is answered", () -> !answers.isEmpty());
        return answers.getFirst();
    }

    private void requestUntil(String broker, int code, Fields fields, List<Integer> codes, List<Frame> answers) {
        request(
                broker,
                code,
                fields,
                answer -> answer.filter(frame -> codes.contains(frame.code()))
                        .ifPresentOrElse(
                                answers::add,
                                () -> world.after(
                                        RETRY_NANOS, () -> requestUntil(broker, code, fields, codes, answers))));
    }

    long end(QueueId queue) {
        return offset(queue, RequestCode.GET_MAX_OFFSET);
    }

    private long offset(QueueId queue, int code) {
        return SimulatedConsumer.number(
                call(
                        queue.broker(),
                        code,
                        SimulatedConsumer.queueFields(Names.TOOLS_GROUP, queue).build(),
                        ResponseCode.SUCCESS),
                "offset");
    }

    /// Returns the group's committed offset in the queue, or -1 if it has none.
    long committed(String group, QueueId queue) {
        var fields = SimulatedConsumer.queueFields(group, queue)
                .add("setZeroIfNotFound", false)
                .build();
        var answer = call(
                queue.broker(),
                RequestCode.QUERY_CONSUMER_OFFSET,
                fields,
                ResponseCode.SUCCESS,
                ResponseCode.QUERY_NOT_FOUND);
        return answer.code() == ResponseCode.SUCCESS ? SimulatedConsumer.number(answer, "offset") : -1;
    }

    List<MirrorHistory.Stored> readAll() {
        var all = new ArrayList<MirrorHistory.Stored>();
        for (var queue : queues()) for (var message : read(queue)) all.add(MirroredProducer.stored(queue, message));
        return all;
    }

    List<StoredMessage> read(QueueId queue) {
        var all = new ArrayList<StoredMessage>();
        for (long at = offset(queue, RequestCode.GET_MIN_OFFSET), end = end(queue);
                at < end;
                at = all.getLast().queueOffset() + 1) {
            var fields = SimulatedConsumer.pull(
                    SimulatedConsumer.queueFields(Names.TOOLS_GROUP, queue), at, 32, PullSysFlag.SUBSCRIPTION, 0);
            all.addAll(
                    MessageCodec.decodeAll(call(queue.broker(), RequestCode.PULL_MESSAGE, fields, ResponseCode.SUCCESS)
                            .body()));
        }
        return all;
    }
}
