// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.world.World;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// One process of an application with the official remoting client: its connections, routes, heartbeats and timers.
/// It outlives a cluster that is replaced by a restored one. Once it has exited, none of its callbacks runs.
///
/// It follows the routes, or is pinned to one node, as behind a load balancer, until that connection fails.
final class ClientProcess {
    /// The official client's backoff after a failed pull.
    static final long BACKOFF_MILLIS = 3_000;

    private static final long HEARTBEAT_MILLIS = 30_000;
    private static final long RECONNECT_MILLIS = 1_000;
    private static final long CLOSING_NANOS = 100 * RunPlan.MILLI;

    final String id;
    final World world;
    final RandomGenerator chance;

    private SimulatedClient caller;
    private ClientRoutes routes;
    private OptionalInt pinnedNode;
    private Optional<Heartbeat> heartbeat = Optional.empty();
    private Consumer<Frame> whenAsked = _ -> {};
    private boolean isReconnecting;
    private boolean isOffline;
    private boolean hasExited;

    ClientProcess(SimulatedCluster cluster, String id, OptionalInt pinnedNode) {
        this.id = id;
        this.pinnedNode = pinnedNode;
        world = cluster.world();
        chance = world.random("process " + id);
        caller = connect(cluster);
        routes = new ClientRoutes(caller, Applications.KEPT_TOPIC);
    }

    private SimulatedClient connect(SimulatedCluster cluster) {
        var client = new SimulatedClient(cluster, new NodeId(id));
        client.onRequest((_, request) -> {
            if (!hasExited) whenAsked.accept(request);
        });
        return client;
    }

    /// Starts sending heartbeats for the given groups. `listener` receives requests from brokers.
    void register(List<String> producerGroups, List<ConsumerRegistration> consumers, Consumer<Frame> listener) {
        heartbeat = Optional.of(new Heartbeat(id, producerGroups, consumers, 0, false));
        whenAsked = listener;
        announce();
        every(HEARTBEAT_MILLIS, this::announce);
    }

    private void announce() {
        if (pinnedNode.isEmpty() && !isOffline) routes.refresh(() -> {});
        var ask = ClientRequests.of(new ConsumerRequest.SendHeartbeat(heartbeat.orElseThrow()));
        for (var node : pinned().map(List::of).orElse(caller.cluster().members()))
            request(Optional.of(node), ask, _ -> {});
    }

    /// Reconnects to a restored cluster that has taken over the same addresses.
    void moveTo(SimulatedCluster restored) {
        caller.disconnect();
        caller = connect(restored);
        routes = new ClientRoutes(caller, Applications.KEPT_TOPIC);
        reconnect();
    }

    /// Sets whether the process is offline, in which case it cannot reach any node.
    void setOffline(boolean offline) {
        isOffline = offline;
        if (offline) caller.disconnect();
        else reconnect();
    }

    void exit() {
        hasExited = true;
        world.after(CLOSING_NANOS, caller::disconnect);
    }

    /// Sends a request to the shard, and passes the response to `then`, or empty if none arrives.
    void request(String shard, SimulatedClient.RequestSpec ask, Consumer<Optional<Frame>> then) {
        request(node(shard), ClientRequests.with(ask, "bname", shard), then);
    }

    private void request(
            Optional<SimulatedMember> node, SimulatedClient.RequestSpec ask, Consumer<Optional<Frame>> then) {
        Consumer<SimulatedClient.Reply> ended = reply -> {
            if (hasExited) return;
            if (reply instanceof SimulatedClient.Reply.Answered(var frame)) {
                then.accept(Optional.of(frame));
            } else {
                if (node.isPresent() && node.equals(pinned())) pinnedNode = OptionalInt.of(pinnedNode.getAsInt() + 1);
                reconnect();
                then.accept(Optional.empty());
            }
        };
        if (node.isEmpty() || isOffline) after(1, () -> ended.accept(new SimulatedClient.Reply.NotSent()));
        else caller.request(node.get(), ask, ended);
    }

    void sendOneWay(String shard, int code, Fields.Builder fields) {
        node(shard).ifPresent(node -> caller.sendOneWay(node, code, fields.build()));
    }

    static boolean isSuccess(Optional<Frame> response) {
        return response.isPresent() && response.get().code() == ResponseCode.SUCCESS;
    }

    private void reconnect() {
        if (isReconnecting) return;
        isReconnecting = true;
        after(chance.nextLong(RECONNECT_MILLIS), () -> {
            isReconnecting = false;
            announce();
        });
    }

    private Optional<SimulatedMember> node(String shard) {
        return pinned().or(() -> routes.leader(shard));
    }

    private Optional<SimulatedMember> pinned() {
        var members = caller.cluster().members();
        return pinnedNode.stream()
                .mapToObj(number -> members.get(number % members.size()))
                .findFirst();
    }

    void after(long millis, Runnable task) {
        world.after(millis * RunPlan.MILLI, () -> {
            if (!hasExited) task.run();
        });
    }

    void every(long millis, Runnable task) {
        after(millis, () -> {
            task.run();
            every(millis, task);
        });
    }

    @Override
    public String toString() {
        return id + pinned().map(node -> " pinned to " + node.id()).orElse("");
    }
}
