// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static io.trijet.controller.member.NodeListRejection.Kind.INVALID;
import static io.trijet.controller.member.NodeListRejection.Kind.OUTDATED;
import static io.trijet.controller.member.NodeListRejection.Kind.TOO_EARLY;

import io.trijet.cluster.config.AddedShard;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Listed;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.consensus.VotingConfiguration;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.ReplicationView.VotersView;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides whether one node list of a cluster is a valid successor of another. Pure.
public final class NodeListRule {
    /// The maximum total length of all node names. Each replica stores the names twice in a one-page file.
    private static final int MAX_NAME_CHARS = 1_700;

    private NodeListRule() {}

    /// Validates a change from one node list to the next. Returns an error with a remedy, or empty if the change is
    /// valid. If the membership has never changed, the current nodes are taken from `configured`, in order of their
    /// numbers.
    static Optional<NodeListRejection> objection(NodeList before, List<NodeId> configured, NodeList next) {
        if (next.number() != before.number() + 1)
            return Optional.of(OUTDATED.because("the node list was changed concurrently: check it, and try again"));
        var numbered = before.isAsFormed()
                ? configured
                : before.nodes().stream().map(Listed::node).toList();
        var names = next.nodes().stream().map(Listed::node).toList();
        if (names.size() < numbered.size() || !names.subList(0, numbered.size()).equals(numbered))
            return Optional.of(
                    INVALID.because("nodes keep their numbers, and new ones come last: the current nodes are "
                            + numbered + ", not " + names));
        for (int i = 0; i < before.nodes().size(); i++) {
            var rejection = objection(before.nodes().get(i), next.nodes().get(i));
            if (rejection.isPresent()) return rejection;
        }
        return size(next)
                .or(() -> voters(next))
                .or(() -> shards(before.added(), next.added()))
                .or(() -> founders(next));
    }

    /// Rejects the removal of a node that is bootstrapping a shard. It must stay until the shard has a leader,
    /// which can admit other voters.
    private static Optional<NodeListRejection> founders(NodeList next) {
        for (var shard : next.added()) {
            if (shard.stage() != AddedShard.Stage.COMING) continue;
            for (int number : shard.initialVoters().keySet())
                if (next.nodes().get(number).role() == Role.LEFT)
                    return Optional.of(
                            TOO_EARLY.because(next.nodes().get(number).node() + " is bootstrapping broker name "
                                    + shard.name() + ": retry shortly"));
        }
        return Optional.empty();
    }

    /// Rejects a change that removes an added shard, moves it to an earlier stage or alters its initial voters,
    /// because nodes may already have voted in it.
    private static Optional<NodeListRejection> shards(List<AddedShard> before, List<AddedShard> next) {
        for (int i = 0; i < before.size(); i++) {
            var was = before.get(i);
            boolean isKept = i < next.size()
                    && next.get(i).name().equals(was.name())
                    && (was.initialVoters().isEmpty()
                            || next.get(i).initialVoters().equals(was.initialVoters()))
                    && next.get(i).stage().compareTo(was.stage()) >= 0;
            if (!isKept)
                return Optional.of(
                        INVALID.because("the cluster has broker name " + was.name() + ", which cannot be removed"));
        }
        return Optional.empty();
    }

    /// Validates the names and the number of the shards that the new node list adds. `present` lists the existing
    /// shards. Returns the error, or empty.
    static Optional<NodeListRejection> newShards(NodeList before, NodeList next, List<String> present) {
        var names = new HashSet<>(present);
        for (var shard : before.added()) names.add(shard.name());
        for (var shard :
                next.added().subList(before.added().size(), next.added().size())) {
            var fault = NodeConfig.shardNameError(shard.name());
            if (fault.isPresent())
                return Optional.of(INVALID.because(fault.get().message()));
            // The transport's keepalive channel has this name. A node without peers may still use it.
            if (shard.name().equals(Network.KEEP_ALIVE))
                return Optional.of(
                        INVALID.because("a broker name cannot be " + shard.name() + ": choose another name"));
            if (!names.add(shard.name()))
                return Optional.of(INVALID.because("broker name " + shard.name() + " already exists"));
        }
        return names.size() > NodeConfig.MAX_SHARDS
                ? Optional.of(INVALID.because("a cluster can have at most " + NodeConfig.MAX_SHARDS + " broker names"))
                : Optional.empty();
    }

    private static Optional<NodeListRejection> objection(Listed before, Listed next) {
        if (before.role() == Role.LEFT && next.role() != Role.LEFT)
            return Optional.of(INVALID.because(
                    before.node() + " has left the cluster: give the node another name, or another data directory"));
        if (before.role() == Role.VOTER && next.role() == Role.LEFT)
            return Optional.of(
                    INVALID.because(before.node() + " is still a voter: it must stop voting before it can leave"));
        return Optional.empty();
    }

    /// Returns the reason why the nodes that `next` removes may not leave yet, given each shard's state; empty if
    /// they may.
    public static Optional<NodeListRejection> stillNeeded(
            NodeList before, NodeList next, List<ReplicationView> shards) {
        return shards.stream()
                .flatMap(shard ->
                        stillVoting(next, shard.shard(), shard.voters())
                                .or(() -> withoutLeader(before, next, shard))
                                .stream())
                .findFirst();
    }

    /// Returns an error if a node that `next` removes is still one of the shard's voters.
    static Optional<NodeListRejection> stillVoting(NodeList next, String shard, VotersView voters) {
        return next.gone().stream()
                .filter(node -> voters.now().contains(node) || voters.next().contains(node))
                .findFirst()
                .map(node -> TOO_EARLY.because(
                        node + " is still a voter in " + shard + ": wait until it has stopped voting, and try again"));
    }

    /// Returns an error if a node would leave while the shard has no leader. The shard may have an uncommitted
    /// voter change, and need a node that is not among its committed voters.
    static Optional<NodeListRejection> withoutLeader(NodeList before, NodeList next, ReplicationView shard) {
        var present = before.present().stream().map(Listed::node).toList();
        boolean isAnyLeaving = next.present().stream()
                        .map(Listed::node)
                        .filter(present::contains)
                        .count()
                < present.size();
        return isAnyLeaving && shard.leader().isEmpty()
                ? Optional.of(TOO_EARLY.because(shard.shard()
                        + " has no leader, and may need every node to elect one: wait for a leader, and try again"))
                : Optional.empty();
    }

    /// Returns an error if a membership change would rely on a node that is down. That is the case if the node
    /// would become a shard's voter, or remain one while the shard loses fault tolerance. The old list, `before`,
    /// must name its nodes explicitly.
    public static Optional<NodeListRejection> needsDown(
            NodeList before, NodeList next, List<String> shards, Set<NodeId> down) {
        for (int shard = 0; shard < shards.size(); shard++) {
            var was = before.votersOf(shard);
            var wanted = next.votersOf(shard);
            boolean isWeaker = spare(wanted, down) < spare(was, down);
            for (var node : wanted)
                if (down.contains(node) && (isWeaker || !was.contains(node)))
                    return Optional.of(TOO_EARLY.because(node + " is down, and " + shards.get(shard)
                            + " would depend on it: start it" + " first, or remove or replace it"));
        }
        return Optional.empty();
    }

    /// Returns the number of live voters in excess of a majority.
    private static long spare(Set<NodeId> voters, Set<NodeId> down) {
        return voters.stream().filter(node -> !down.contains(node)).count() - (voters.size() / 2 + 1);
    }

    private static Optional<NodeListRejection> size(NodeList next) {
        if (next.nodes().size() > NodeConfig.MAX_MEMBERS)
            return Optional.of(INVALID.because("a cluster can have " + NodeConfig.MAX_MEMBERS
                    + " nodes over its lifetime, and this one has reached"
                    + " that limit: replace a node under its existing name"));
        int names = next.present().stream()
                .mapToInt(listed -> listed.node().name().length())
                .sum();
        if (names > MAX_NAME_CHARS)
            return Optional.of(INVALID.because("the node names total " + names + " characters; the maximum is "
                    + MAX_NAME_CHARS + ": choose shorter ones"));
        if (next.toString().length() > NodeList.MAX_CHARS)
            return Optional.of(
                    INVALID.because("the names, addresses and racks of all nodes, including removed ones, exceed "
                            + NodeList.MAX_CHARS + " characters: choose shorter ones"));
        var seen = new HashSet<NodeId>();
        for (var listed : next.present())
            if (!seen.add(listed.node()))
                return Optional.of(INVALID.because("node " + listed.node() + " already exists"));
        return Optional.empty();
    }

    /// Validates the list's replication factor and replica placement. Returns the error, or empty.
    static Optional<NodeListRejection> replicationFactor(NodeList next, int shards) {
        int replicationFactor = next.placement().replicationFactor();
        if (replicationFactor != 0 && (replicationFactor < 3 || replicationFactor % 2 == 0))
            return Optional.of(INVALID.because(replicationFactor + " replicas tolerate no more failures than "
                    + Math.max(1, replicationFactor - 1) + ": choose 3, 5 or 7, or a replica on every node"));
        if (Math.min(replicationFactor, next.with(Role.VOTER).size()) > VotingConfiguration.MAX_VOTERS)
            return Optional.of(INVALID.because("a broker name can have at most " + VotingConfiguration.MAX_VOTERS
                    + " voters, but the replication factor is " + replicationFactor + ": choose 3, 5 or 7"));
        return next.isPlaced(shards)
                ? Optional.empty()
                : Optional.of(INVALID.because(
                        "the list does not assign replicas for each of the " + shards + " broker names"));
    }

    private static Optional<NodeListRejection> voters(NodeList next) {
        int count = next.with(Role.VOTER).size();
        if (count > VotingConfiguration.MAX_VOTERS && next.placement().replicationFactor() == 0)
            return Optional.of(INVALID.because("with more than " + VotingConfiguration.MAX_VOTERS
                    + " nodes, not every node can hold every replica: first set the"
                    + " replication factor, for example with 'trijet node copies 3'"));
        if (count == 0) return Optional.of(INVALID.because("at least one node must vote"));
        if (count == 2)
            return Optional.of(INVALID.because("two voters tolerate no failure, like a single one,"
                    + " and each message would wait for both: choose one, or at least three"));
        return Optional.empty();
    }
}
