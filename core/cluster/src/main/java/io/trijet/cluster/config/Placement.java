// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.consensus.MemberSet;
import io.trijet.consensus.VotingConfiguration;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/// The assignment of each shard's replicas to nodes, once not every node replicates every shard. Immutable.
///
/// `replicationFactor` is the replication factor; 0 if every node replicates every shard. `byShard` has the nodes that
/// replicate each shard. The first shard is on every node, because it also holds the cluster-wide state: its set names
/// its voters, and an empty set means all nodes.
///
/// In a cluster of up to `MAX_VOTERS` nodes, all vote in the first shard. When the cluster grows beyond that,
/// `FIRST_SHARD_VOTERS` of them are chosen, and that number applies until the cluster has no more nodes than that.
///
/// The text form has one bit per node number: `copies=3:0,13,14`.
public record Placement(int replicationFactor, List<MemberSet> byShard) {
    /// The default placement, in which every node replicates every shard.
    public static final Placement EVERYWHERE = new Placement(0, List.of());

    /// The maximum number of voters in a shard.
    static final int MAX_VOTERS = VotingConfiguration.MAX_VOTERS;
    /// The number of the first shard's voters in a large cluster: two may fail, and a commit needs three.
    public static final int FIRST_SHARD_VOTERS = 5;

    static final String PREFIX = "copies=";

    public Placement {
        byShard = List.copyOf(byShard);
        if (replicationFactor < 0)
            throw new IllegalArgumentException("the replication factor must not be negative, was " + replicationFactor);
    }

    /// Returns a placement with the given replication factor and no replicas assigned yet; see `fittedTo`.
    static Placement of(int replicationFactor, int shards) {
        return replicationFactor == 0
                ? EVERYWHERE
                : new Placement(replicationFactor, Collections.nCopies(shards, MemberSet.NONE));
    }

    /// Returns a copy with a different replication factor, for the given number of shards. Call `fittedTo` on the
    /// result to assign the replicas.
    Placement with(int other, int shards) {
        boolean isPlaced = other > 0 && byShard.size() == shards;
        return isPlaced ? new Placement(other, byShard) : of(other, shards);
    }

    /// Returns a copy with one more shard. Call `fittedTo` on the result to assign its replicas.
    Placement withOneMore() {
        if (replicationFactor == 0) return this;
        var next = new ArrayList<>(byShard);
        next.add(MemberSet.NONE);
        return new Placement(replicationFactor, next);
    }

    /// Returns a copy in which two nodes exchange replicas: for each given shard, the node that has a replica
    /// passes it to the other.
    Placement toggled(List<Integer> shards, int one, int other) {
        var next = new ArrayList<>(byShard);
        for (int shard : shards) next.set(shard, next.get(shard).toggled(one).toggled(other));
        return new Placement(replicationFactor, next);
    }

    /// Returns whether the node with this number holds a replica of the shard.
    boolean hasReplica(int shard, int node) {
        return replicationFactor == 0
                || shard == 0
                || shard >= byShard.size()
                || byShard.get(shard).contains(node);
    }

    /// Returns whether the node, which must hold a replica of the shard, is a voter in it.
    boolean votes(int shard, int node) {
        return shard > 0
                || replicationFactor == 0
                || byShard.getFirst().isEmpty()
                || byShard.getFirst().contains(node);
    }

    /// Fits the placement to these nodes: each shard's replicas are in as many racks as possible, no node holds
    /// many more shards than another, and as few replicas as possible move. `racks` is indexed by node number; a
    /// node with an empty rack shares it with no other.
    Placement fittedTo(MemberSet nodes, List<String> racks) {
        if (replicationFactor == 0) return this;
        var fitting = new PlacementFitting(replicationFactor, byShard, nodes, racks);
        return new Placement(replicationFactor, fitting.fitted());
    }

    /// Returns whether each shard has the required number of replicas, all of them on `nodes`, and no shard has too
    /// many voters.
    boolean fits(MemberSet nodes, int shards) {
        int count = nodes.size();
        if (replicationFactor == 0) return count <= MAX_VOTERS;
        if (byShard.size() != shards) return false;
        var first = byShard.getFirst();
        boolean isVotedIn = first.isEmpty() ? count <= MAX_VOTERS : isOn(first, nodes, FIRST_SHARD_VOTERS);
        return isVotedIn && byShard.stream().skip(1).allMatch(kept -> isOn(kept, nodes, replicationFactor));
    }

    private static boolean isOn(MemberSet chosen, MemberSet nodes, int wanted) {
        return chosen.countIn(nodes) == chosen.size() && chosen.size() == Math.min(wanted, nodes.size());
    }

    static Placement parse(String text) {
        int colon = text.indexOf(':');
        if (!text.startsWith(PREFIX) || colon < 0)
            throw new IllegalArgumentException("expected copies=N:BITS,..., was '" + text + "'");
        var byShard = new ArrayList<MemberSet>();
        for (var kept : text.substring(colon + 1).split(",", -1)) byShard.add(MemberSet.ofBits(new BigInteger(kept)));
        return new Placement(Integer.parseInt(text.substring(PREFIX.length(), colon)), byShard);
    }

    @Override
    public String toString() {
        return PREFIX + replicationFactor + ":"
                + byShard.stream().map(kept -> kept.bits().toString()).collect(Collectors.joining(","));
    }
}
