// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static io.trijet.entrance.http.HttpAnswers.send;

import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.ClusterVoters;
import io.trijet.cluster.config.NodeList;
import io.trijet.config.Keys;
import io.trijet.config.ServerConfig;
import io.trijet.controller.member.NodeListRejection;
import io.trijet.controller.member.NodeListRule;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.ReplicationView.ReplicaView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// The routes that list and change the cluster's nodes and voters (`raft`).
record VoterRoutes(NodeQueries queries, HttpAccess access, Supplier<ServerConfig> config) {
    private static final Logger LOG = LoggerFactory.getLogger(VoterRoutes.class);

    void routes(HttpRouting.Builder routing) {
        ControlApi.get(routing, "/v1/voters", (_, response) -> send(response, voters()));
        routing.post("/v1/voters", this::change);
    }

    private ClusterVoters voters() {
        var list = queries.requiredNode().nodeList();
        var shards = new ArrayList<ClusterVoters.Shard>();
        for (var shard : queries.requiredView().shards()) {
            var voters = shard.replication().voters();
            var wanted = list.isAsFormed() ? voters.now() : list.votersOf(shards.size());
            shards.add(new ClusterVoters.Shard(shard.name(), names(wanted), names(voters.now()), names(voters.next())));
        }
        boolean isAsFormed = list.isAsFormed() && !shards.isEmpty();
        return new ClusterVoters(
                isAsFormed ? shards.getFirst().wanted() : names(list.with(NodeList.Role.VOTER)),
                names(queries.members()),
                list.placement().replicationFactor(),
                list.present().stream()
                        .filter(node -> !node.rack().isEmpty())
                        .map(node -> new ClusterVoters.Place(node.node().name(), node.rack()))
                        .toList(),
                shards,
                lackOfRoom(shards));
    }

    /// Returns the disk space warnings for nodes that are still catching up to become voters.
    private List<String> lackOfRoom(List<ClusterVoters.Shard> shards) {
        return shards.stream()
                .flatMap(shard ->
                        shard.wanted().stream().filter(node -> !shard.voters().contains(node)))
                .distinct()
                .flatMap(node -> queries.requiredNode().disks().lackOfRoom(new NodeId(node)).stream())
                .map(NodeListRejection::message)
                .toList();
    }

    private static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).sorted().toList();
    }

    /// Changes the cluster's nodes and voters. A change that is already in effect does nothing, so the request may
    /// be retried.
    private void change(ServerRequest request, ServerResponse response) {
        var body = ControlChanges.bodyWithDryRun(access, request);
        ControlChanges.requireKnown(body, "nodes", "coming", "leaving", "left", "copies", "racks", "dryRun");
        var before = listed();
        var left = nodes(body, "left");
        var voters = body.has("nodes") || left.isEmpty() ? nodes(body, "nodes") : without(left, before);
        if (voters.isEmpty())
            throw Problem.wrongParameter(
                    "field 'nodes' is missing", "send for example {\"nodes\":[\"n0\",\"n1\",\"n2\"]}");
        if (!nodes().allowsChanges())
            throw new Problem(
                    409,
                    "Nodes not changed",
                    ListedNodes.DISABLED,
                    "set voter-changes = true in this node's configuration and restart it, or use another node");
        var coming = joiningNodes(JsonFields.text(body, "coming", ""), before);
        requireKnown(voters, before, coming.keySet());
        var racks = racks(body);
        requireKnown(racks.keySet(), before, coming.keySet());
        int replicationFactor =
                JsonFields.count(body, "copies", before.placement().replicationFactor());
        var leaving = nodes(body, "leaving");
        var next = before.after(voters, coming, left)
                .withLeaving(leaving)
                .withRacks(racks)
                .withReplicationFactor(
                        replicationFactor,
                        queries.requiredNode().config().added().count(before));
        boolean isNew =
                !next.nodes().equals(before.nodes()) || !next.placement().equals(before.placement());
        if (isNew) {
            reject(NodeListRule.needsDown(
                    before, next, queries.requiredNode().config().shards(), down()));
            var removed = new TreeSet<>(left);
            removed.addAll(leaving);
            LinkSurvey.requireOtherRelay(queries, removed, "Nodes not changed", "add a node that reaches both");
            if (ControlChanges.isDryRun(body)) reject(queries.validateNodes(next));
            else change(next, request);
        }
        send(response, voters());
    }

    /// Returns the nodes that are down. The first shard lists them all, because every node has a replica of it.
    private Set<NodeId> down() {
        return queries.requiredView().shards().stream()
                .limit(1)
                .flatMap(first -> first.replication().replicas().stream())
                .filter(replica -> replica.state() == MemberHealth.State.DOWN)
                .map(ReplicaView::node)
                .collect(Collectors.toSet());
    }

    /// Returns the current voters minus the nodes that have left the cluster.
    private static Set<NodeId> without(Set<NodeId> left, NodeList before) {
        var voters = before.with(NodeList.Role.VOTER);
        voters.removeAll(left);
        return voters;
    }

    private void change(NodeList next, ServerRequest request) {
        LOG.info("nodes=\"{}\" asked for remote={}", next, ControlChanges.remote(request));
        Problem.requireApplied(queries.proposeNodes(next), "Nodes not changed", "GET /v1/voters lists the voters");
    }

    private static void reject(Optional<NodeListRejection> rejection) {
        rejection.ifPresent(why -> {
            throw new Problem(409, "Nodes not changed", why.message(), "GET /v1/voters lists the voters");
        });
    }

    /// Returns the current node list, on which a change is based.
    NodeList listed() {
        return nodes().nodes();
    }

    private ListedNodes nodes() {
        return new ListedNodes(config.get(), queries.requiredNode());
    }

    /// Parses the joining nodes, in the format of the key `members`. Existing members are omitted, so they keep
    /// their addresses.
    private SortedMap<NodeId, Address> joiningNodes(String text, NodeList before) {
        var coming = new TreeMap<NodeId, Address>();
        try {
            coming.putAll(Keys.MEMBERS.read(text));
            coming.forEach(config.get().memberAddresses()::check);
        } catch (IllegalArgumentException e) {
            throw Problem.wrongParameter(
                    "field 'coming' is invalid: " + e.getMessage(),
                    "send for example \"coming\":\"n3@10.0.0.4:10912\"");
        }
        for (var listed : before.present()) coming.remove(listed.node());
        return coming;
    }

    private static void requireKnown(Set<NodeId> voters, NodeList before, Set<NodeId> coming) {
        var unknown = new TreeSet<>(voters);
        for (var listed : before.present()) unknown.remove(listed.node());
        unknown.removeAll(coming);
        if (!unknown.isEmpty())
            throw new Problem(
                    409,
                    "Nodes not changed",
                    "unknown node " + names(unknown),
                    "specify in 'coming' the address at which the other nodes can reach it");
    }

    private static Map<NodeId, String> racks(JsonNode body) {
        var racks = new TreeMap<NodeId, String>();
        for (var each : JsonFields.table(body, "racks").entrySet()) {
            var rack = each.getValue();
            NodeList.Listed.rackNameError(rack).ifPresent(fault -> {
                throw Problem.wrongParameter(
                        "field 'racks' is invalid: " + fault.message(), "send for example {\"n0\":\"eu-1a\"}");
            });
            racks.put(new NodeId(each.getKey()), rack);
        }
        return racks;
    }

    private static SortedSet<NodeId> nodes(JsonNode body, String field) {
        var nodes = new TreeSet<NodeId>();
        for (var name : JsonFields.list(body, field)) nodes.add(new NodeId(name));
        return nodes;
    }
}
