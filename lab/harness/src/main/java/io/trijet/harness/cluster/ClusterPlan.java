// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The layout of a cluster on this machine: its nodes, with their ports and directories.
///
/// In a new cluster the first node leads the first shard, the second node the second, and so on.
public record ClusterPlan(String cluster, ClusterShape shape, Path directory, List<NodePlan> nodes) {
    /// RocketMQ's default cluster name, which the commands in its documentation use.
    public static final String CLUSTER = "DefaultCluster";
    public static final int MAXIMUM_NODES = 9;

    /// The flush policy: whether a message counts as written after the fsync (`SYNC`) or before it (`ASYNC`).
    public enum Flush {
        SYNC,
        ASYNC
    }

    public ClusterPlan {
        nodes = List.copyOf(nodes);
    }

    /// Lays out nodes `n0`, `n1`, … below `directory`.
    public static ClusterPlan of(ClusterShape shape, Path directory, PortPlan ports) {
        var place = directory.toAbsolutePath().normalize();
        var nodes = new ArrayList<NodePlan>();
        for (int i = 0; i < shape.nodes(); i++) nodes.add(node(i, shape, place, ports));
        return new ClusterPlan(CLUSTER, shape, place, nodes);
    }

    /// Returns a copy of this plan with only the first `count` nodes.
    ClusterPlan first(int count) {
        return new ClusterPlan(cluster, shape, directory, nodes.subList(0, count));
    }

    /// Returns a copy of this plan in which the first nodes are on the given hosts.
    ClusterPlan on(List<String> hosts) {
        var moved = new ArrayList<>(nodes);
        for (int i = 0; i < hosts.size(); i++) moved.set(i, nodes.get(i).on(hosts.get(i)));
        return new ClusterPlan(cluster, shape, directory, moved);
    }

    /// Returns a copy of this plan with another cluster name.
    ClusterPlan named(String name) {
        return new ClusterPlan(name, shape, directory, nodes);
    }

    public ClusterMode mode() {
        return shape.mode();
    }

    public Flush flush() {
        return shape.flush();
    }

    /// Returns the broker names in shard order.
    public List<String> brokerNames() {
        return shape.brokerNames();
    }

    /// Returns the name of the first shard, which holds the cluster's metadata. Most modes have no other shard.
    public String firstBrokerName() {
        return brokerNames().getFirst();
    }

    /// Returns the shard's preferred leader; empty in modes without elections. A new cluster's shards are assigned
    /// to its nodes round-robin, and leadership returns to those nodes.
    public Optional<String> preferred(String brokerName) {
        int number = brokerNames().indexOf(brokerName);
        boolean isPreferring = mode().electsLeaders() && number >= 0;
        return isPreferring ? Optional.of(nodes.get(number % nodes.size()).name()) : Optional.empty();
    }

    private static NodePlan node(int index, ClusterShape shape, Path directory, PortPlan ports) {
        var name = "n" + index;
        var clients = ports.shards(index, shape.shardCount());
        return new NodePlan(
                name,
                NodePlan.HOST,
                clients.getFirst(),
                clients,
                ports.member(index),
                ports.namesrv(index),
                ports.grpc(index),
                ports.http(index),
                directory.resolve(name),
                directory.resolve("conf").resolve(name + ".conf"),
                directory.resolve("logs").resolve(name + ".log"));
    }

    /// Returns all nodes except `node`.
    public List<NodePlan> others(NodePlan node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    public Optional<NodePlan> node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    /// Returns the name server address list for clients. It names all nodes, so that a client tolerates the failure
    /// of any one.
    public String namesrvAddresses() {
        return nodes.stream().map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
    }

    /// Returns the endpoint list for version 5 clients. It names all nodes, so that a client tolerates the failure
    /// of any one.
    public String grpcEndpoints() {
        return nodes.stream().map(NodePlan::grpcAddress).collect(Collectors.joining(";"));
    }

    /// Returns the nodes' HTTP URLs in the format of `--node-urls`.
    public String nodeUrls() {
        return nodes.stream().map(node -> "http://" + node.httpAddress()).collect(Collectors.joining(","));
    }

    /// Returns the nodes' client addresses as `n0@host:port,…`.
    String brokers() {
        return nodes.stream()
                .map(node -> node.name() + "@" + node.brokerAddress())
                .collect(Collectors.joining(","));
    }

    /// Returns the `members` setting for the node `self`, as `n0@host:port,…`. The other nodes' addresses may be
    /// those of relays.
    String members(NodePlan self, PeerAddresses peerAddresses) throws IOException {
        var members = new ArrayList<String>();
        for (var node : nodes) {
            var address = node.equals(self) ? node.memberAddress() : peerAddresses.address(self, node);
            members.add(node.name() + "@" + address);
        }
        return String.join(",", members);
    }
}
