// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// HAProxy with the configuration that `trijet balancer` generates. A new connection goes to the leader of its port's
/// shard, else to the healthy node with the fewest connections, else to a backup: the first that lacks only a zone,
/// the first that asks to be avoided, or the first that runs. The file checks backups at two ports, which give the same
/// answer, so one check models both.
///
/// The model is pessimistic in two ways. The check of a dead process times out instead of being refused. And a
/// connection that no chosen node accepts fails at once, so the client backs off, whereas HAProxy retries for it.
final class SimulatedHaproxy implements SimulatedBalancer {
    private static final int FALL = 3;
    private static final int LEADER_FALL = 1;

    /// A node with its checks. `leads` has one per shard name.
    private record Server(
            SimulatedMember member,
            HaproxyCheck sends,
            HaproxyCheck accepting,
            HaproxyCheck avoided,
            HaproxyCheck live,
            Map<String, HaproxyCheck> leads) {
        boolean isLeaderOf(String port) {
            var check = leads.get(port);
            return check != null && check.isUp() && sends.isUp();
        }
    }

    /// A node, and the check whose failure closes the connections that are made to it.
    private record Target(SimulatedMember member, HaproxyCheck tracked) {}

    private record Established(String port, SimulatedMember member, Pinned connection) {}

    private final SimulatedCluster cluster;
    private final RandomGenerator chance;
    private final List<Server> servers = new ArrayList<>();
    private final List<Established> established = new ArrayList<>();
    private Runnable beforeClosing = () -> {};

    /// Creates the balancer and starts its checks.
    SimulatedHaproxy(SimulatedCluster cluster) {
        this.cluster = cluster;
        chance = cluster.world().random("haproxy");
        for (var member : cluster.members()) {
            var leads = new TreeMap<String, HaproxyCheck>();
            for (var shard : cluster.shards())
                leads.put(
                        shard,
                        startCheck(
                                member,
                                LEADER_FALL,
                                node -> node.health().leader(shard).status().httpCode()));
            var sends = startCheck(
                    member, FALL, node -> node.health().sends().status().httpCode());
            var accepting = startCheck(
                    member, FALL, node -> node.health().clients().status().httpCode());
            var avoided = startCheck(
                    member, FALL, node -> node.health().admission().status().httpCode());
            servers.add(new Server(member, sends, accepting, avoided, startCheck(member, FALL, _ -> 200), leads));
        }
    }

    private HaproxyCheck startCheck(SimulatedMember member, int fall, Function<BrokerNode, Integer> route) {
        var check = new HaproxyCheck(
                cluster.world(),
                fall,
                () -> SimulatedBalancer.responds(cluster, member)
                        ? OptionalInt.of(route.apply(member.broker().orElseThrow()))
                        : OptionalInt.empty(),
                () -> beforeClosing.run());
        check.start(chance);
        return check;
    }

    @Override
    public boolean forwardsPackets() {
        return false;
    }

    @Override
    public <T extends Pinned> Optional<T> connect(String port, Function<SimulatedMember, T> open) {
        established.removeIf(known -> !known.connection.isOpen());
        return leastConnected(port, candidates(port)).map(target -> {
            var connection = open.apply(target.member);
            established.add(new Established(port, target.member, connection));
            target.tracked.track(connection);
            return connection;
        });
    }

    /// Sets the task that runs just before the connections of a node that is marked down are closed.
    void beforeClosing(Runnable task) {
        beforeClosing = task;
    }

    /// Ends all connections, as a restart of the process does.
    void restart() {
        for (var known : List.copyOf(established)) if (known.connection.isOpen()) known.connection.hangUp();
    }

    private List<Target> candidates(String port) {
        for (var server : servers) if (server.isLeaderOf(port)) return List.of(new Target(server.member, server.sends));
        var healthy = available(Server::sends).toList();
        if (!healthy.isEmpty()) return healthy;
        return Stream.<Function<Server, HaproxyCheck>>of(Server::accepting, Server::avoided, Server::live)
                .flatMap(this::available)
                .limit(1)
                .toList();
    }

    private Stream<Target> available(Function<Server, HaproxyCheck> backend) {
        return servers.stream()
                .map(server -> new Target(server.member, backend.apply(server)))
                .filter(target -> target.tracked.takesConnections());
    }

    /// Chooses among the candidates that accept the connection, because HAProxy redispatches after a failure.
    private Optional<Target> leastConnected(String port, List<Target> candidates) {
        var shuffled = new ArrayList<>(candidates);
        Collections.shuffle(shuffled, chance);
        return shuffled.stream()
                .filter(target ->
                        target.member.acceptsClients() && !cluster.network().isCut(MACHINE, target.member.id()))
                .min(Comparator.comparingLong(target -> connectionCount(port, target.member)));
    }

    private long connectionCount(String port, SimulatedMember member) {
        return established.stream()
                .filter(known -> known.member == member && known.port.equals(port))
                .count();
    }
}
