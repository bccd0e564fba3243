// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.ClusterVerdict;
import io.trijet.api.answer.ClusterVoters;
import io.trijet.api.answer.LabAnswers.LabCluster;
import io.trijet.api.answer.NodeStatus;
import io.trijet.api.answer.ReplicationReport;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// The nodes of a cluster, discovered through the lab or, if there is none, by querying their HTTP ports.
record Nodes(Connections connections) {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1_500);

    /// Longer than a node waits for a member that has just stopped responding.
    private static final Duration VERDICT_TIMEOUT = Duration.ofSeconds(3);
    /// The timeout where no other node can be asked instead. On a busy machine, a TLS handshake can outlast a probe.
    private static final Duration ONLY_NODE_TIMEOUT = Duration.ofSeconds(10);

    private static final String SILENT = "does not answer";

    /// Returns the cluster as reported by the lab (the test cluster's supervisor). Returns empty if no lab
    /// responds, or if options or a configuration file specify the nodes directly.
    Optional<LabCluster> lab() throws Failure, InterruptedException {
        return connections.mayHaveLab() ? queryLab() : Optional.empty();
    }

    /// Fetches the cluster's description from the lab (the test cluster's supervisor), even if the nodes are
    /// specified directly. Returns empty if the lab's URL is unreachable or belongs to a node.
    Optional<LabCluster> queryLab() throws Failure, InterruptedException {
        try (var lab = connections.lab()) {
            return Optional.of(lab.get("/v1/cluster", LabCluster.class, PROBE_TIMEOUT));
        } catch (Failure e) {
            if (e.code() == ExitCode.UNREACHABLE || isNode(connections.lab.url(), ONLY_NODE_TIMEOUT))
                return Optional.empty();
            throw e;
        }
    }

    /// Returns all nodes of the cluster. They are listed by the lab (the test cluster's supervisor) if there is
    /// one, and otherwise discovered through the nodes that respond.
    List<ClusterStatus.Node> all() throws Failure, InterruptedException {
        return all(lab());
    }

    /// Returns all nodes of the cluster, reusing a result of `lab()` that the caller already has.
    List<ClusterStatus.Node> all(Optional<LabCluster> lab) throws Failure, InterruptedException {
        var nodes = named(lab);
        if (lab.isEmpty()) addOtherPorts(nodes);
        return nodes;
    }

    /// Adds the live members whose HTTP URL could not be guessed, because they share a machine or use another port.
    /// Each is asked for its URL over the RocketMQ protocol.
    private static void addOtherPorts(List<ClusterStatus.Node> nodes) throws InterruptedException {
        var answering =
                nodes.stream().filter(node -> !node.process().equals(SILENT)).toList();
        var known = answering.stream().map(ClusterStatus.Node::node).collect(Collectors.toCollection(HashSet::new));
        var url = answering.getFirst().http();
        boolean isAnyMissing = replication(url).stream()
                .flatMap(report -> report.shards().stream())
                .flatMap(shard -> shard.replicas().stream())
                .anyMatch(replica -> replica.state().equals("ALIVE") && !known.contains(replica.node()));
        var first = isAnyMissing ? status(url) : Optional.<NodeStatus>empty();
        if (first.isEmpty()) return;
        for (var http : AddressLookup.advertisedPeerUrls(url, first.get())) {
            var found = status(http)
                    .filter(node -> node.clusterId().equals(first.get().clusterId()));
            if (found.isEmpty() || !known.add(found.get().node())) continue;
            nodes.removeIf(silent -> silent.node().equals(found.get().node()));
            nodes.add(new ClusterStatus.Node(found.get().node(), "answers", http));
        }
    }

    /// Returns the configured nodes, together with their peers on other machines. For a lab (a local test cluster),
    /// returns the lab's node list instead.
    List<ClusterStatus.Node> named(Optional<LabCluster> lab) throws Failure, InterruptedException {
        var nodes = new ArrayList<ClusterStatus.Node>();
        if (lab.isPresent()) {
            for (var node : lab.get().nodes())
                nodes.add(new ClusterStatus.Node(node.node(), node.state(), "http://" + node.http()));
            return nodes;
        }
        var url = connections.lab.url();
        var urlLists =
                connections.mayHaveLab() && isNode(url, PROBE_TIMEOUT) ? List.of(List.of(url)) : connections.nodes();
        var rejections = new ArrayList<Failure>();
        var allUrls = urlLists.stream().flatMap(List::stream).toList();
        var timeout = allUrls.size() == 1 ? ONLY_NODE_TIMEOUT : PROBE_TIMEOUT;
        for (var urls : urlLists) if (nodes.isEmpty()) ask(urls, timeout, nodes, rejections);
        if (nodes.isEmpty() && !rejections.isEmpty()) throw rejections.getFirst();
        if (nodes.isEmpty()) throw unreachable(allUrls);
        return nodes;
    }

    private static void ask(
            List<String> urls, Duration timeout, List<ClusterStatus.Node> nodes, List<Failure> rejections)
            throws InterruptedException {
        for (var url : urls) {
            try (var node = new HttpApi(url)) {
                var status = NodeStatus.of(node.get("/v1/node", timeout));
                if (status.isPresent()) add(url, status.get(), nodes);
            } catch (Failure e) {
                if (e.code() == ExitCode.REJECTED) rejections.add(e);
            }
        }
    }

    private Failure unreachable(List<String> urls) throws Failure {
        var asked = "a node at " + String.join(", ", urls);
        var file = connections.file();
        if (connections.hasGivenAddress())
            return new Failure(
                    ExitCode.UNREACHABLE,
                    "no node is responding at " + String.join(", ", urls),
                    "start a cluster (in a checkout: ./trijet up), or specify another with --cluster");
        if (file.isPresent())
            return new Failure(
                    ExitCode.UNREACHABLE,
                    "no response from " + asked + ", as configured in "
                            + file.get().path(),
                    "is the cluster running? Specify another with --cluster");
        return new Failure(
                ExitCode.UNREACHABLE,
                "neither a lab at " + connections.lab.url() + " nor " + asked + " is responding",
                "start a cluster (in a checkout: ./trijet up), or specify one with --cluster");
    }

    private static boolean isNode(String url, Duration timeout) throws InterruptedException {
        return ask(url, "/v1/node", timeout).flatMap(NodeStatus::of).isPresent();
    }

    /// Returns a URL for `host` with the scheme and port of `url`, which members on other machines are assumed to
    /// share.
    static String withHost(String url, String host) {
        var own = URI.create(url);
        return own.getScheme() + "://" + host + ":" + own.getPort();
    }

    /// Adds a node to the list, together with its peers on other machines.
    private static void add(String url, NodeStatus node, List<ClusterStatus.Node> nodes) throws InterruptedException {
        nodes.removeIf(known -> known.node().equals(node.node()));
        nodes.add(new ClusterStatus.Node(node.node(), "answers", url));
        for (var member : node.members().entrySet()) {
            boolean isKnown = nodes.stream().anyMatch(known -> known.node().equals(member.getKey()));
            if (isKnown) continue;
            var http = withHost(url, member.getValue());
            var answer = status(http)
                    .filter(found -> found.node().equals(member.getKey())
                            && found.clusterId().equals(node.clusterId()));
            nodes.add(new ClusterStatus.Node(member.getKey(), answer.isPresent() ? "answers" : SILENT, http));
        }
    }

    /// Returns the status of the node at `url`, or empty if no node responds.
    static Optional<NodeStatus> status(String url) throws InterruptedException {
        return ask(url, "/v1/node", PROBE_TIMEOUT).flatMap(NodeStatus::of);
    }

    /// Opens an HTTP client for the named node. Throws a usage error if the node is unknown.
    HttpApi api(String node) throws Failure, InterruptedException {
        var known = all();
        for (var candidate : known) if (candidate.node().equals(node)) return new HttpApi(candidate.http());
        throw new Failure(
                ExitCode.USAGE,
                "node '" + node + "' does not exist; the cluster has "
                        + String.join(
                                ", ",
                                known.stream().map(ClusterStatus.Node::node).toList()),
                "trijet status lists them; specify others with --cluster URL,URL");
    }

    /// Opens a client for the first responding node that can forward requests to the leader, which requires a
    /// feature level above 1. `level` extracts the feature level from a node's report.
    Optional<HttpApi> toLeader(ToIntFunction<ReplicationReport> level) throws Failure, InterruptedException {
        for (var node : all()) {
            var report = replication(node.http());
            if (report.isPresent() && level.applyAsInt(report.get()) > 1) return Optional.of(new HttpApi(node.http()));
        }
        return Optional.empty();
    }

    /// Opens a client for the first responding node, which forwards changes of members and shards to the leader.
    HttpApi anyToLeader() throws Failure, InterruptedException {
        return toLeader(_ -> Integer.MAX_VALUE)
                .orElseThrow(() -> new Failure(
                        ExitCode.UNREACHABLE, "no node is responding", "specify the cluster with --cluster"));
    }

    ClusterStatus status() throws Failure, InterruptedException {
        var lab = lab();
        return ClusterStatus.of(lab.flatMap(LabCluster::mode).orElse(""), answers(lab));
    }

    /// Queries every node for its replication report.
    List<ClusterStatus.Answer> answers() throws Failure, InterruptedException {
        return answers(lab());
    }

    private List<ClusterStatus.Answer> answers(Optional<LabCluster> lab) throws Failure, InterruptedException {
        var answers = new ArrayList<ClusterStatus.Answer>();
        for (var node : all(lab)) {
            var report = node.process().equals(SILENT) ? Optional.<ReplicationReport>empty() : replication(node.http());
            answers.add(new ClusterStatus.Answer(node, report));
        }
        return answers;
    }

    /// Returns the replication report of the node at `url`, or empty if the node is down or still starting.
    static Optional<ReplicationReport> replication(String url) throws InterruptedException {
        return ask(url, "/v1/replication", PROBE_TIMEOUT).map(ReplicationReport::of);
    }

    /// Returns the members that the node at `url` knows, or none if it does not respond.
    static List<String> members(String url) throws InterruptedException {
        return ask(url, "/v1/voters", PROBE_TIMEOUT)
                .map(answer -> AnswerJson.read(answer, ClusterVoters.class).members())
                .orElse(List.of());
    }

    /// Returns the verdict of the node at `url`, or empty if it gives none.
    static Optional<ClusterVerdict> verdict(String url) throws InterruptedException {
        return ask(url, "/v1/verdict", VERDICT_TIMEOUT).flatMap(ClusterVerdict::of);
    }

    private static Optional<JsonNode> ask(String url, String path, Duration timeout) throws InterruptedException {
        try (var node = new HttpApi(url)) {
            return Optional.of(node.get(path, timeout));
        } catch (Failure e) {
            return Optional.empty();
        }
    }
}
