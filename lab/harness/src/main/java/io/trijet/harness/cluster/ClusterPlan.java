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
    /// RocketMQ's own default, which commands of its documentation name.
    public static final String CLUSTER = "DefaultCluster";
    public static final int MAXIMUM_NODES = 9;

    /// Moment from which a message counts as written: after the fsync, or before it.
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

    /// The same cluster, as somebody sees it who knows of so many nodes only.
    ClusterPlan first(int count) {
        return new ClusterPlan(cluster, shape, directory, nodes.subList(0, count));
    }

    /// The same cluster with its first nodes at these addresses.
    ClusterPlan on(List<String> hosts) {
        var moved = new ArrayList<>(nodes);
        for (int i = 0; i < hosts.size(); i++) moved.set(i, nodes.get(i).on(hosts.get(i)));
        return new ClusterPlan(cluster, shape, directory, moved);
    }

    /// The same cluster under another name.
    ClusterPlan named(String name) {
        return new ClusterPlan(name, shape, directory, nodes);
    }

    public ClusterMode mode() {
        return shape.mode();
    }

    public Flush flush() {
        return shape.flush();
    }

    /// In the order of their numbers.
    public List<String> brokerNames() {
        return shape.brokerNames();
    }

    /// The shard that holds what is the cluster's, and the only one of most modes.
    public String firstBrokerName() {
        return brokerNames().getFirst();
    }

    /// The shard's preferred leader: a new cluster's shards are assigned to its nodes round-robin, and leadership
    /// returns to those nodes. Empty in modes without elections.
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

    /// All nodes but this one.
    public List<NodePlan> others(NodePlan node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    public Optional<NodePlan> node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    /// What a client is given as its name server address: all nodes, so that it outlives any of them.
    public String namesrvAddresses() {
        return nodes.stream().map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
    }

    /// What a client of version 5 is given: all nodes, so that it outlives any of them.
    public String grpcEndpoints() {
        return nodes.stream().map(NodePlan::grpcAddress).collect(Collectors.joining(";"));
    }

    /// For `--node-urls`.
    public String nodeUrls() {
        return nodes.stream().map(node -> "http://" + node.httpAddress()).collect(Collectors.joining(","));
    }

    /// `n0@host:port,…` as clients reach them.
    String brokers() {
        return nodes.stream()
                .map(node -> node.name() + "@" + node.brokerAddress())
                .collect(Collectors.joining(","));
    }

    /// `n0@host:port,…` as one of the nodes wants it: itself by its own address, the others by theirs or by
    /// what stands before them.
    String members(NodePlan self, PeerAddresses ways) throws IOException {
        var members = new ArrayList<String>();
        for (var node : nodes) {
            var address = node.equals(self) ? node.memberAddress() : ways.address(self, node);
            members.add(node.name() + "@" + address);
        }
        return String.join(",", members);
    }
}
