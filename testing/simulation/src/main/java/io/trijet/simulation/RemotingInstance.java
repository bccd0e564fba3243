// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.json.Json;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// One process with a remoting client: its connections, heartbeats and timers (RocketMQ: `MQClientInstance`). Once it
/// has exited, none of its callbacks runs. Owned by the simulator's thread.
final class RemotingInstance implements RemotingChannels.Listener {
    private static final long HEARTBEAT_MILLIS = 30_000;

    /// The consumer of a process.
    interface PushConsumer {
        ConsumerRegistration registration();

        void rebalanceSoon();

        /// Returns the body of the response to `GET_CONSUMER_RUNNING_INFO`.
        String runningInfo();
    }

    final String id;
    final RemotingLibrary library;
    final World world;
    final RandomGenerator chance;
    final List<String> shards;
    final RemotingChannels channels;
    private List<String> producerGroups = List.of("CLIENT_INNER_PRODUCER");
    private Optional<PushConsumer> consumer = Optional.empty();
    private Consumer<SimulatedMember> whenSentAway = _ -> {};
    private BiConsumer<String, Frame> whenChecked = (_, _) -> {};
    private boolean hasExited;

    /// Creates a process behind the load balancer, on a machine of its own. It polls no routes, because those
    /// always name the load balancer.
    RemotingInstance(SimulatedCluster cluster, SimulatedBalancer balancer, String id, RemotingLibrary library) {
        this(cluster, new NodeId(id), balancer, id, library);
    }

    /// Creates a process that follows the routes of its machine.
    RemotingInstance(SimulatedCluster cluster, PolledRoutes routes, String id, RemotingLibrary library) {
        this(cluster, routes.machine, routes, id, library);
    }

    private RemotingInstance(
            SimulatedCluster cluster, NodeId machine, NodeSelector nodes, String id, RemotingLibrary library) {
        this.id = id;
        this.library = library;
        world = cluster.world();
        chance = world.random("process " + id);
        shards = cluster.initialShards();
        channels = new RemotingChannels(cluster, machine, id, library, nodes, this);
    }

    void startProducer(String group) {
        producerGroups = List.of(producerGroups.getFirst(), group);
        start();
    }

    void startConsumer(PushConsumer started) {
        consumer = Optional.of(started);
        start();
    }

    private void start() {
        sendHeartbeats(this::rebalance);
        every(HEARTBEAT_MILLIS, () -> sendHeartbeats(() -> {}));
    }

    private void rebalance() {
        consumer.ifPresent(PushConsumer::rebalanceSoon);
    }

    void whenSentAway(Consumer<SimulatedMember> listener) {
        whenSentAway = listener;
    }

    /// Sets the single listener for transaction checks. It also receives the shard of the check's connection.
    void whenChecked(BiConsumer<String, Frame> listener) {
        whenChecked = listener;
    }

    /// Sends a heartbeat to one shard after another.
    void sendHeartbeats(Runnable then) {
        inTurn(shards, (shard, next) -> channels.call(shard, heartbeat(), _ -> next.run()), then);
    }

    private SimulatedClient.RequestSpec heartbeat() {
        var consumers = consumer.map(PushConsumer::registration).stream().toList();
        var json = LibraryHeartbeats.toJson(library, new Heartbeat(id, producerGroups, consumers, 0, false));
        return ClientRequests.of(RequestCode.HEART_BEAT, Fields.NONE, Json.writeBytes(json));
    }

    /// Unregisters the consumer from one shard after another, and exits.
    void shutDown(String group) {
        consumer = Optional.empty();
        var request = ClientRequests.of(RequestCode.UNREGISTER_CLIENT, "clientID", id, "consumerGroup", group);
        inTurn(shards, (shard, next) -> channels.call(shard, request, _ -> next.run()), this::exit);
    }

    void exit() {
        hasExited = true;
        channels.closeAll();
    }

    boolean hasExited() {
        return hasExited;
    }

    @Override
    public Optional<Response> asked(String shard, Frame request) {
        if (request.code() == RequestCode.CHECK_TRANSACTION_STATE) whenChecked.accept(shard, request);
        if (request.code() == RequestCode.NOTIFY_CONSUMER_IDS_CHANGED) rebalance();
        if (request.code() != RequestCode.GET_CONSUMER_RUNNING_INFO) return Optional.empty();
        return consumer.map(
                known -> Response.ok(MemorySegment.ofArray(known.runningInfo().getBytes(StandardCharsets.UTF_8))));
    }

    @Override
    public void connected(String shard) {
        if (!library.greetsNewConnections()) return;
        after(
                0,
                () -> channels.call(shard, heartbeat(), response -> {
                    if (ClientProcess.isSuccess(response)) rebalance();
                }));
    }

    @Override
    public void sentAway(SimulatedMember node) {
        whenSentAway.accept(node);
    }

    /// Runs a blocking step for one item after another, as one thread does. Each step receives its continuation.
    static <T> void inTurn(List<T> items, BiConsumer<T, Runnable> step, Runnable then) {
        if (items.isEmpty()) then.run();
        else step.accept(items.getFirst(), () -> inTurn(items.subList(1, items.size()), step, then));
    }

    void after(long millis, Runnable task) {
        world.after(millis * RunPlan.MILLI, () -> {
            if (!hasExited) task.run();
        });
    }

    /// Runs the task periodically from a random phase, so that short runs meet every alignment of the timers.
    void every(long millis, Runnable task) {
        after(1 + chance.nextLong(millis), () -> repeat(millis, task));
    }

    /// Runs the task now, and then periodically.
    void repeat(long millis, Runnable task) {
        after(millis, () -> repeat(millis, task));
        task.run();
    }
}
