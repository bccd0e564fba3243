// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.OwnAddresses;
import io.trijet.api.answer.LabAnswers.LabCluster;
import io.trijet.api.answer.NodeStatus;
import io.trijet.environment.Address;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds a cluster's HTTP addresses from its name servers, and the reverse.
///
/// An address is accepted only if the node there has the same cluster id. Where the name server does not report one
/// (an earlier version, no credentials, no majority), the node must itself listen at the name server's address. The
/// lookup only reads.
final class AddressLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Set<String> WILDCARDS =
            Set.of("0.0.0.0", "::", "[::]", "[0:0:0:0:0:0:0:0]", "0:0:0:0:0:0:0:0");

    private AddressLookup() {}

    @FunctionalInterface
    private interface Lookup<T> {
        T run() throws Failure, InterruptedException;
    }

    private static <T> T interruptibly(Lookup<T> lookup) throws Failure {
        try {
            return lookup.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure(ExitCode.TRY_AGAIN, "interrupted", "", e);
        }
    }

    private static Optional<NodeStatus> status(String url) throws Failure {
        return interruptibly(() -> Nodes.status(url));
    }

    /// Finds the HTTP URLs of a cluster's nodes, given its name servers; never returns an empty list. Tries the
    /// URLs that the nodes advertise first. Falls back to `defaultUrls`, and to the same ports on the name servers'
    /// hosts.
    static List<String> nodesOf(List<Address> nameServers, List<String> defaultUrls) throws Failure {
        var advertised = AdvertisedNode.first(nameServers);
        var found = advertised.isPresent() ? advertisedNodes(advertised.get()) : List.<String>of();
        if (!found.isEmpty()) return found;
        var candidates = new LinkedHashSet<>(defaultUrls);
        for (var nameServer : nameServers)
            for (var url : defaultUrls) candidates.add(Nodes.withHost(url, nameServer.host()));
        var answering = new LinkedHashMap<String, NodeStatus>();
        for (var url : candidates) status(url).ifPresent(status -> answering.put(url, status));
        var clusterId = advertised
                .map(AdvertisedNode::clusterId)
                .or(() -> answering.entrySet().stream()
                        .filter(node -> listensAtAny(node.getKey(), node.getValue(), nameServers))
                        .map(node -> node.getValue().clusterId())
                        .findFirst());
        answering.values().removeIf(status -> !clusterId.equals(Optional.of(status.clusterId())));
        if (!answering.isEmpty()) return List.copyOf(answering.keySet());
        throw new Failure(
                ExitCode.UNREACHABLE,
                "this command needs a node's HTTP API, and none was found for the name servers " + nameServers
                        + advertised
                                .map(node -> ": " + node.url() + " is unreachable from here, or rejects this user")
                                .orElse(""),
                "check --namesrv or NAMESRV_ADDR and TRIJET_CREDENTIALS,"
                        + " or specify a node with --url http://HOST:8071");
    }

    private static List<String> advertisedNodes(AdvertisedNode first) throws Failure {
        var urls = new LinkedHashSet<>(List.of(first.url()));
        for (var member : first.members()) AdvertisedNode.at(member).ifPresent(node -> urls.add(node.url()));
        var found = new ArrayList<String>();
        for (var url : urls)
            if (status(url)
                    .filter(node -> node.clusterId().equals(first.clusterId()))
                    .isPresent()) found.add(url);
        return found;
    }

    /// Returns the URLs advertised by the live members of the given node's cluster; empty if the user may not read
    /// them.
    static List<String> advertisedPeerUrls(String url, NodeStatus node) {
        return AdvertisedNode.first(clientAddresses(url, node)).stream()
                .filter(own -> own.clusterId().equals(node.clusterId()))
                .flatMap(own -> own.members().stream())
                .flatMap(member -> AdvertisedNode.at(member).stream())
                .filter(other -> other.clusterId().equals(node.clusterId()))
                .map(AdvertisedNode::url)
                .toList();
    }

    /// Returns the name server addresses of the given nodes; never empty.
    static List<Address> nameServersOf(Nodes nodes) throws Failure {
        var urls =
                interruptibly(nodes::all).stream().map(ClusterStatus.Node::http).toList();
        var found = new ArrayList<Address>();
        for (var url : urls) {
            var status = status(url);
            if (status.isEmpty()) continue;
            // With port mapping, a node's listen address may reach a different cluster from here.
            clientAddresses(url, status.get()).stream()
                    .findFirst()
                    .filter(address -> AdvertisedNode.at(address).stream()
                            .allMatch(
                                    node -> node.clusterId().equals(status.get().clusterId())))
                    .ifPresent(found::add);
        }
        if (!found.isEmpty()) return found;
        throw new Failure(
                ExitCode.UNREACHABLE,
                "this command needs a name server, and none was found for " + String.join(", ", urls),
                "specify it with --namesrv HOST:9876");
    }

    private static boolean listensAtAny(String url, NodeStatus node, List<Address> nameServers) {
        if (overlap(nameServers, clientAddresses(url, node))) return true;
        // A local node that listens on a wildcard address is reachable at every address of this machine.
        return OwnAddresses.has(URI.create(url).getHost())
                && listening(node).stream()
                        .filter(listen -> WILDCARDS.contains(listen.host()))
                        .anyMatch(listen -> nameServers.stream()
                                .anyMatch(given -> given.port() == listen.port() && OwnAddresses.has(given.host())));
    }

    /// Returns the addresses at which the node at `url` serves route requests, as seen from this machine.
    private static List<Address> clientAddresses(String url, NodeStatus node) {
        var host = URI.create(url).getHost();
        var found = new ArrayList<Address>();
        for (var listen : listening(node)) {
            if (WILDCARDS.contains(listen.host())) found.add(new Address(host, listen.port()));
            // Skip a remote node's loopback address, which would point to this machine.
            else if (OwnAddresses.has(host) || !OwnAddresses.has(listen.host())) found.add(listen);
        }
        return found;
    }

    /// Returns the node's name server address, then its broker address, which also serves route requests.
    private static List<Address> listening(NodeStatus node) {
        return Stream.of("namesrv", "broker")
                .flatMap(kind -> Stream.ofNullable(node.addresses().get(kind)))
                .map(Address::parse)
                .toList();
    }

    /// Returns whether the name servers and the nodes at `urls` belong to the same cluster; empty if either side
    /// reports no cluster id.
    static Optional<Boolean> isSameCluster(List<Address> nameServers, List<String> urls) throws Failure {
        var advertised = AdvertisedNode.first(nameServers);
        if (advertised.isEmpty()) return Optional.empty();
        for (var url : urls) {
            var status = status(url);
            if (status.isPresent())
                return Optional.of(
                        status.get().clusterId().equals(advertised.get().clusterId()));
        }
        return Optional.empty();
    }

    /// Returns whether one of the URLs belongs to a node of the lab (the local test cluster). Throws if no node
    /// responds at any of the URLs.
    static boolean isRunBy(LabAddress lab, List<String> urls) throws Failure {
        var answering = new ArrayList<String>();
        for (var url : urls) if (status(url).isPresent()) answering.add(url);
        if (answering.isEmpty())
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    "no node is responding at " + String.join(", ", urls),
                    "specify the lab with --url");
        try (var api = lab.open()) {
            return interruptibly(() -> api.get("/v1/cluster", LabCluster.class, TIMEOUT)).nodes().stream()
                    .anyMatch(node -> answering.stream().anyMatch(url -> isSameServer(url, "http://" + node.http())));
        } catch (Failure _) {
            // No lab is running, or it denies this caller the list of its nodes.
            return false;
        }
    }

    /// Returns whether the two lists have an address in common.
    static boolean overlap(List<Address> some, List<Address> others) {
        return some.stream()
                .anyMatch(one -> others.stream()
                        .anyMatch(other -> one.port() == other.port() && isSameHost(one.host(), other.host())));
    }

    static boolean isSameServer(String url, String otherUrl) {
        try {
            var one = URI.create(url);
            var other = URI.create(otherUrl);
            return one.getHost() != null
                    && other.getHost() != null
                    && one.getPort() == other.getPort()
                    && isSameHost(one.getHost(), other.getHost());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean isSameHost(String one, String other) {
        try {
            return one.equalsIgnoreCase(other) || InetAddress.getByName(one).equals(InetAddress.getByName(other));
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
