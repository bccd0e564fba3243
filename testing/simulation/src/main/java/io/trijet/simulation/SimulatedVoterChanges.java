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
    private static final long AGAIN_NANOS = RunPlan.SECOND;
    private static final long REMOVE_NANOS = 300 * RunPlan.MILLI;
    private static final int MAX_LISTED = 20;

    private final SimulatedCluster cluster;
    private final RecoveryWatcher recoveries;
    private final World world;
    private final RandomGenerator chance;
    private final RandomGenerator joins;
    private SortedSet<NodeId> wanted = new TreeSet<>();
    /// Of each broker name but the first; 0: every node keeps all, as in the end.
    private int replicationFactor;

    private final Map<NodeId, String> racks = new TreeMap<>();
    private int changeCount;
    private boolean isAccepted;
    private boolean isLast;
    /// The newest list that any node knew.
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
        ask();
        joinBySelf();
        removeSoon(changeCount);
        world.after(chance.nextLong(MAX_PAUSE_NANOS), this::step);
    }

    /// A node can be removed only once it votes in no shard. The operator keeps trying until the next change.
    private void removeSoon(int change) {
        world.after(REMOVE_NANOS, () -> {
            if (change != changeCount) return;
            if (!leaving(newest).isEmpty()) ask();
            removeSoon(change);
        });
    }

    /// One machine in three that are not in the cluster does not wait for the operator.
    private void joinBySelf() {
        var asked = cluster.members().subList(0, cluster.plan().initialMembers()).stream()
                .map(SimulatedMember::id)
                .toList();
        for (var member : cluster.members())
            if (member.isAbsent() && !asked.contains(member.id()) && joins.nextInt(3) == 0) member.askToJoin(asked);
    }

    /// Never two voters, which a cluster rejects.
    private SortedSet<NodeId> any() {
        while (true) {
            var nodes = new TreeSet<NodeId>();
            for (var member : cluster.members()) if (chance.nextBoolean()) nodes.add(member.id());
            boolean areTooMany = isLast && nodes.size() > NodeConfig.MAX_FORMED;
            if (nodes.size() != 2 && nodes.size() >= cluster.plan().minVoters() && !areTooMany) return nodes;
        }
    }

    private void requestChange() {
        // Every other time, so that those which vote no more can leave.
        boolean staySo = !isLast && !newest.isAsFormed() && changeCount % 2 == 0;
        wanted = staySo ? new TreeSet<>(newest.with(NodeList.Role.VOTER)) : any();
        replicationFactor = isLast || chance.nextBoolean() ? 0 : 3;
        // So many cannot all keep everything.
        if (wanted.size() > NodeConfig.MAX_FORMED) replicationFactor = 3;
        if (replicationFactor > 0) for (var member : cluster.members()) racks.put(member.id(), "r" + chance.nextInt(4));
        changeCount++;
        isAccepted = false;
    }

    /// Of any node, which passes it on.
    private void ask() {
        if (cluster.wasRecovered()) replaceRelisted();
        var members =
                cluster.members().stream().filter(member -> !member.isAbsent()).toList();
        members.get(chance.nextInt(members.size())).broker().ifPresent(this::ask);
    }

    private void ask(BrokerNode broker) {
        var known = broker.nodeList();
        // The response to the request that added or removed them may have been lost.
        follow(known);
        var next = (known.isAsFormed() ? cluster.formedNodes() : isLast ? withNobodyAway(known) : known)
                .after(wanted, coming(known), leaving(known))
                .withRacks(racks)
                .withReplicationFactor(
                        replicationFactor, broker.config().added().count(known));
        int asking = changeCount;
        broker.changeNodes(next, rejection -> {
            cluster.situations().met(rejection.isEmpty() ? Situation.VOTERS_WANTED : Situation.VOTERS_REFUSED);
            if (rejection.isPresent()) return;
            follow(next);
            boolean areAllThere = next.present().size() == cluster.members().size();
            if (asking == changeCount && (areAllThere || !isLast)) isAccepted = true;
        });
    }

    /// One that was away would vote again by itself, whatever is wanted last.
    private static NodeList withNobodyAway(NodeList known) {
        var nodes = known.nodes().stream()
                .map(node -> node.role() == NodeList.Role.AWAY ? node.as(NodeList.Role.LEARNER) : node)
                .toList();
        return new NodeList(known.number(), nodes, known.added(), known.placement());
    }

    /// Those that are wanted and not listed; in the end all.
    private SortedMap<NodeId, Address> coming(NodeList known) {
        var listed = known.present().stream().map(NodeList.Listed::node).toList();
        var coming = new TreeMap<NodeId, Address>();
        for (var member : cluster.members())
            if (member.isAbsent() && !listed.contains(member.id()) && (isLast || wanted.contains(member.id())))
                coming.put(member.id(), member.memberAddress());
        return coming;
    }

    /// One that votes no more. A cluster can have so many nodes in its life only.
    private Set<NodeId> leaving(NodeList known) {
        int max =
                Math.min(MAX_LISTED, NodeConfig.MAX_MEMBERS - cluster.members().size());
        if (isLast || known.nodes().size() > max) return Set.of();
        return known.with(NodeList.Role.LEARNER).stream()
                .filter(node -> !wanted.contains(node))
                .limit(1)
                .collect(Collectors.toSet());
    }

    /// Starts the machines that came, and takes away those that left.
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

    /// A forced recovery can undo a removal. The node then needs a new data directory.
    private void replaceRelisted() {
        for (var member : cluster.members()) {
            if (!newest.isPresent(member.id()) || retiring.contains(member)) continue;
            if (member.reportsRemoval()) wipe(member);
            member.belongsTo(newest);
        }
    }

    private void wipe(SimulatedMember member) {
        member.retire();
        // It may have held the only copy of what an abandoned side acknowledged.
        if (cluster.wasRecovered()) recoveries.disksDestroyed();
    }

    /// Its last process may run on for a while.
    private void retire(SimulatedMember member) {
        cluster.situations().met(Situation.NODE_REMOVED);
        world.after(isLast ? 0 : chance.nextLong(MAX_PAUSE_NANOS), () -> {
            wipe(member);
            retiring.remove(member);
        });
    }

    /// The faults are over: of a cluster that is larger than any that can be formed, all nodes are to vote where they
    /// can.
    void growWhole() {
        if (!isOn() || cluster.members().size() <= NodeConfig.MAX_FORMED) return;
        isLast = true;
        wanted = new TreeSet<>(
                cluster.members().stream().map(SimulatedMember::id).toList());
        replicationFactor = 3;
        changeCount++;
        isAccepted = false;
        insist();
    }

    /// The faults are over: the operator insists on one more change.
    void finish() {
        if (!isOn()) return;
        isLast = true;
        requestChange();
        insist();
    }

    private void insist() {
        if (isAccepted) return;
        ask();
        world.after(AGAIN_NANOS, this::insist);
    }

    /// True once every shard has the voters that were wanted last, if they were to change.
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
