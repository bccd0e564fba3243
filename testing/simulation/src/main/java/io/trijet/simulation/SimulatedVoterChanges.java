// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationView.VotersView;
import io.trijet.world.World;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// An operator who, during the other faults, adds and removes machines, changes the voters to arbitrary sets, and
/// changes the replication factor. At the end all machines are present, and the last requested voters vote in every
/// shard. Meanwhile the cluster repairs replicas automatically.
final class SimulatedVoterChanges {
    private static final long MAX_PAUSE_NANOS = 3 * RunPlan.SECOND;
    private static final long RETRY_NANOS = RunPlan.SECOND;
    private static final long REMOVE_NANOS = 300 * RunPlan.MILLI;
    private static final int MAX_LISTED = 20;

    private final SimulatedCluster cluster;
    private final RecoveryWatcher recoveries;
    private final World world;
    private final RandomGenerator chance;
    private final RandomGenerator joins;
    private SortedSet<NodeId> wanted = new TreeSet<>();
    /// The replication factor of every broker name except the first. 0, the final value, means a replica on every
    /// node.
    private int replicationFactor;

    private final Map<NodeId, String> racks = new TreeMap<>();
    private int changeCount;
    private boolean isAccepted;
    private boolean isLast;
    /// The newest node list seen on any node.
    private NodeList newest = NodeList.AS_FORMED;
    private final Set<SimulatedMember> retiring = new HashSet<>();

    SimulatedVoterChanges(SimulatedCluster cluster, RecoveryWatcher recoveries) {
        this.recoveries = recoveries;
        this.cluster = cluster;
        world = cluster.world();
        chance = world.random("voter changes");
        joins = world.random("joins");
    }

    private boolean isOn() {
        return cluster.plan().faults().contains(Fault.CHANGE_VOTERS);
    }

    void start() {
        if (isOn()) world.after(chance.nextLong(MAX_PAUSE_NANOS), this::step);
    }

    private void step() {
        if (isLast) return;
        requestChange();
        submitChange();
        joinBySelf();
        removeSoon(changeCount);
        world.after(chance.nextLong(MAX_PAUSE_NANOS), this::step);
    }

    /// Retries a pending node removal until the next change. A node can be removed only once it votes in no shard.
    private void removeSoon(int change) {
        world.after(REMOVE_NANOS, () -> {
            if (change != changeCount) return;
            if (!nodesToRemove(newest).isEmpty()) submitChange();
            removeSoon(change);
        });
    }

    /// Lets each machine outside the cluster request to join on its own, with a probability of one third.
    private void joinBySelf() {
        var asked = cluster.members().subList(0, cluster.plan().initialMembers()).stream()
                .map(SimulatedMember::id)
                .toList();
        for (var member : cluster.members())
            if (member.isAbsent() && !asked.contains(member.id()) && joins.nextInt(3) == 0) member.askToJoin(asked);
    }

    /// Returns a random set of voters. It never has exactly two members, which a cluster rejects.
    private SortedSet<NodeId> any() {
        while (true) {
            var nodes = new TreeSet<NodeId>();
            for (var member : cluster.members()) if (chance.nextBoolean()) nodes.add(member.id());
            boolean areTooMany = isLast && nodes.size() > NodeConfig.MAX_INITIAL_MEMBERS;
            if (nodes.size() != 2 && nodes.size() >= cluster.plan().minVoters() && !areTooMany) return nodes;
        }
    }

    private void requestChange() {
        // Keep the voters every other time, so that former voters can be removed.
        boolean keepsVoters = !isLast && !newest.isAsFormed() && changeCount % 2 == 0;
        wanted = keepsVoters ? new TreeSet<>(newest.with(NodeList.Role.VOTER)) : any();
        replicationFactor = isLast || chance.nextBoolean() ? 0 : 3;
        // With this many voters, not every node can replicate every shard.
        if (wanted.size() > NodeConfig.MAX_INITIAL_MEMBERS) replicationFactor = 3;
        if (replicationFactor > 0) for (var member : cluster.members()) racks.put(member.id(), "r" + chance.nextInt(4));
        changeCount++;
        isAccepted = false;
    }

    /// Sends the requested change to a random node, which forwards it.
    private void submitChange() {
        if (cluster.wasRecovered()) replaceRelisted();
        var members =
                cluster.members().stream().filter(member -> !member.isAbsent()).toList();
        members.get(chance.nextInt(members.size())).broker().ifPresent(this::submitChange);
    }

    private void submitChange(BrokerNode broker) {
        var known = broker.nodeList();
        // The response to an earlier request that added or removed nodes may have been lost.
        follow(known);
        var next = (known.isAsFormed() ? cluster.formedNodes() : isLast ? withNobodyAway(known) : known)
                .after(wanted, nodesToAdd(known), nodesToRemove(known))
                .withRacks(racks)
                .withReplicationFactor(
                        replicationFactor, broker.config().added().count(known));
        int asking = changeCount;
        broker.proposeNodes(next, outcome -> {
            var rejection = outcome.failureMessage();
            cluster.situations().met(rejection.isEmpty() ? Situation.VOTERS_WANTED : Situation.VOTERS_REFUSED);
            if (rejection.isPresent()) return;
            follow(next);
            boolean areAllThere = next.present().size() == cluster.members().size();
            if (asking == changeCount && (areAllThere || !isLast)) isAccepted = true;
        });
    }

    /// Returns the list with all `AWAY` nodes turned into learners. Otherwise they would become voters again on
    /// their own, regardless of the final request.
    private static NodeList withNobodyAway(NodeList known) {
        var nodes = known.nodes().stream()
                .map(node -> node.role() == NodeList.Role.AWAY ? node.as(NodeList.Role.LEARNER) : node)
                .toList();
        return new NodeList(known.number(), nodes, known.added(), known.placement());
    }

    /// Returns the machines to add: the requested voters that are not listed or, for the final change, all unlisted
    /// machines.
    private SortedMap<NodeId, Address> nodesToAdd(NodeList known) {
        var listed = known.present().stream().map(NodeList.Listed::node).toList();
        var coming = new TreeMap<NodeId, Address>();
        for (var member : cluster.members())
            if (member.isAbsent() && !listed.contains(member.id()) && (isLast || wanted.contains(member.id())))
                coming.put(member.id(), member.memberAddress());
        return coming;
    }

    /// Returns at most one learner to remove. Returns none once the list is long, because the number of nodes over
    /// a cluster's lifetime is limited.
    private Set<NodeId> nodesToRemove(NodeList known) {
        int max =
                Math.min(MAX_LISTED, NodeConfig.MAX_MEMBERS - cluster.members().size());
        if (isLast || known.nodes().size() > max) return Set.of();
        return known.with(NodeList.Role.LEARNER).stream()
                .filter(node -> !wanted.contains(node))
                .limit(1)
                .collect(Collectors.toSet());
    }

    /// Applies a newer node list: starts the added machines and retires the removed ones.
    private void follow(NodeList listed) {
        if (listed.number() <= newest.number()) return;
        newest = listed;
        if (!listed.with(NodeList.Role.AWAY).isEmpty()) cluster.situations().met(Situation.COPIES_MADE_AGAIN);
        var present = listed.present().stream().map(NodeList.Listed::node).toList();
        for (var member : cluster.members()) {
            if (present.contains(member.id())) member.belongsTo(listed);
            else if (!member.isAbsent() && retiring.add(member)) retire(member);
        }
    }

    /// Gives a new data directory to each node whose removal was undone by a forced recovery.
    private void replaceRelisted() {
        for (var member : cluster.members()) {
            if (!newest.isPresent(member.id()) || retiring.contains(member)) continue;
            if (member.reportsRemoval()) wipe(member);
            member.belongsTo(newest);
        }
    }

    private void wipe(SimulatedMember member) {
        member.retire();
        // The disk may have held the only copy of records that the abandoned side of a partition acknowledged.
        if (cluster.wasRecovered()) recoveries.disksDestroyed();
    }

    /// Wipes a removed member after a random delay, during which its process keeps running.
    private void retire(SimulatedMember member) {
        cluster.situations().met(Situation.NODE_REMOVED);
        world.after(isLast ? 0 : chance.nextLong(MAX_PAUSE_NANOS), () -> {
            wipe(member);
            retiring.remove(member);
        });
    }

    /// Requests all nodes as voters, with a replication factor of 3, if the cluster exceeds the maximum initial
    /// size. Call after the faults.
    void growToAllNodes() {
        if (!isOn() || cluster.members().size() <= NodeConfig.MAX_INITIAL_MEMBERS) return;
        isLast = true;
        wanted = new TreeSet<>(
                cluster.members().stream().map(SimulatedMember::id).toList());
        replicationFactor = 3;
        changeCount++;
        isAccepted = false;
        retryUntilAccepted();
    }

    /// Requests a final change, and retries until it is accepted. Call after the faults.
    void finish() {
        if (!isOn()) return;
        isLast = true;
        requestChange();
        retryUntilAccepted();
    }

    private void retryUntilAccepted() {
        if (isAccepted) return;
        submitChange();
        world.after(RETRY_NANOS, this::retryUntilAccepted);
    }

    /// Returns true once every shard has the voters of the final change, or if no such change was requested.
    boolean isDone() {
        return !isOn() || !isLast || (isAccepted && cluster.shards().stream().allMatch(this::hasWanted));
    }

    private boolean hasWanted(String shard) {
        var voters = newest.votersOf(cluster.shards().indexOf(shard));
        boolean areAll = replicationFactor == 0 && voters.equals(wanted);
        boolean areSome = replicationFactor > 0 && wanted.containsAll(voters) && voters.size() < wanted.size();
        return (areAll || areSome)
                && cluster.leader(shard)
                        .filter(leader -> voters.contains(leader.id()))
                        .flatMap(leader -> SimulatedCluster.shard(leader, shard))
                        .filter(view -> view.replication().voters().equals(new VotersView(voters, Set.of())))
                        .isPresent();
    }
}
