// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.consensus.MemberSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Moves replicas among nodes until the placement meets the goals of `Placement.fittedTo`. Single-use.
///
/// First each shard gets its number of replicas. Then replicas move one at a time, the largest gain first, as long as
/// one can move to a rack with fewer replicas of its shard, or to a node that holds at least two shards fewer and is in
/// no worse rack. Each move improves the placement in this order, so fitting terminates and is idempotent.
///
/// The first shard has replicas everywhere; its voters move only to replace one that has left, or to another rack.
final class PlacementFitting {
    private final int replicationFactor;
    private final MemberSet nodes;
    private final List<String> racks;
    private final List<MemberSet> before;
    private final List<MemberSet> placed;
    /// The number of replicas on each node, excluding the first shard's, indexed by node number.
    private final int[] replicaCounts;
    /// The nodes that the current path search has visited.
    private final BitSet visited = new BitSet();

    /// A possible move of one replica to another node. `rackGain` measures how much better the shard would be
    /// spread across racks, and `loadGain` how much less loaded the new node is. `isFree` is true if the replica is
    /// only planned, so that moving it costs nothing.
    private record Move(int shard, int from, int to, int rackGain, int loadGain, boolean isFree) {
        boolean beats(Optional<Move> best) {
            boolean isGain = rackGain > 0 || (rackGain == 0 && loadGain > 0);
            return isGain && (best.isEmpty() || isBetterThan(best.get()));
        }

        private boolean isBetterThan(Move other) {
            if (rackGain != other.rackGain) return rackGain > other.rackGain;
            return isFree == other.isFree ? loadGain > other.loadGain : isFree;
        }
    }

    PlacementFitting(int replicationFactor, List<MemberSet> byShard, MemberSet nodes, List<String> racks) {
        this.replicationFactor = replicationFactor;
        this.nodes = nodes;
        this.racks = racks;
        before = byShard;
        placed = new ArrayList<>(byShard);
        placed.replaceAll(replicas -> replicas.filter(nodes::contains));
        replicaCounts = new int[racks.size()];
        for (var replicas : placed.subList(1, placed.size())) replicas.stream().forEach(node -> replicaCounts[node]++);
    }

    List<MemberSet> fitted() {
        chooseFirstShardVoters();
        for (int shard = 1; shard < placed.size(); shard++) setReplicaCount(shard, replicationFactor);
        while (reassignNewReplicas()) {}
        for (var next = bestMove(1, placed.size()); next.isPresent(); next = bestMove(1, placed.size())) {
            apply(next.get());
            while (reassignNewReplicas()) {}
        }
        return placed;
    }

    private void chooseFirstShardVoters() {
        boolean haveAllVoted = before.getFirst().isEmpty();
        boolean areChosen = !haveAllVoted || nodes.size() > Placement.MAX_VOTERS;
        if (!areChosen || nodes.size() <= Placement.FIRST_SHARD_VOTERS) {
            placed.set(0, MemberSet.NONE);
            return;
        }
        if (haveAllVoted) placed.set(0, nodes);
        setReplicaCount(0, Placement.FIRST_SHARD_VOTERS);
        for (var next = bestMove(0, 1); next.isPresent(); next = bestMove(0, 1)) apply(next.get());
    }

    private void apply(Move move) {
        change(move.shard, move.from);
        change(move.shard, move.to);
    }

    private void setReplicaCount(int shard, int wanted) {
        while (placed.get(shard).size() > wanted) change(shard, worst(shard));
        while (placed.get(shard).size() < Math.min(wanted, nodes.size())) change(shard, best(shard, placed.get(shard)));
    }

    /// Evens out the nodes' replica counts by reassigning replicas that are only planned, which costs nothing.
    /// Looks for a chain of such moves from one node to another that has at least two replicas fewer. Returns false
    /// if there is none.
    private boolean reassignNewReplicas() {
        int min = minReplicaCount();
        for (int i = 0; i < nodes.size(); i++) {
            int from = nodes.at(i);
            var path = new ArrayDeque<Move>();
            visited.clear();
            if (replicaCounts[from] - 2 < min || !findPath(from, replicaCounts[from] - 2, path)) continue;
            path.forEach(this::apply);
            return true;
        }
        return false;
    }

    private int minReplicaCount() {
        return nodes.stream().map(node -> replicaCounts[node]).min().orElse(0);
    }

    private boolean findPath(int from, int max, ArrayDeque<Move> path) {
        visited.set(from);
        for (int shard = 1; shard < placed.size(); shard++) {
            int passing = shard;
            // Move each shard at most once per path; otherwise its replicas could end up in one rack.
            boolean mayPass =
                    has(shard, from) && isNew(shard, from) && path.stream().noneMatch(move -> move.shard == passing);
            for (int i = 0; mayPass && i < nodes.size(); i++) {
                int to = nodes.at(i);
                if (visited.get(to) || has(shard, to) || replicasInRack(shard, to) > replicasInRack(shard, from))
                    continue;
                path.add(new Move(shard, from, to, 0, 0, true));
                if (replicaCounts[to] <= max || findPath(to, max, path)) return true;
                path.removeLast();
            }
        }
        return false;
    }

    /// Returns the best move among the shards from `first` (inclusive) to `end` (exclusive), if any is an
    /// improvement.
    private Optional<Move> bestMove(int first, int end) {
        int min = minReplicaCount();
        Optional<Move> best = Optional.empty();
        for (int shard = first; shard < end; shard++) {
            var replicas = placed.get(shard);
            for (int i = 0; i < replicas.size(); i++) {
                int node = replicas.at(i);
                // An upper bound that avoids most searches: a move to the emptiest node, as if its rack
                // had no replica.
                var ideal = new Move(
                        shard,
                        node,
                        node,
                        replicasInRack(shard, node),
                        shard == 0 ? 0 : replicaCounts[node] - 1 - min,
                        isNew(shard, node));
                if (!ideal.beats(best)) continue;
                var move = move(shard, node);
                if (move.isPresent() && move.get().beats(best)) best = move;
            }
        }
        return best;
    }

    /// Returns the best move for the shard's replica on node `from`.
    private Optional<Move> move(int shard, int from) {
        int crowd = replicasInRack(shard, from);
        var replicas = placed.get(shard);
        if (replicas.size() == nodes.size()) return Optional.empty();
        change(shard, from);
        int to = best(shard, replicas);
        var move = new Move(
                shard,
                from,
                to,
                crowd - replicasInRack(shard, to),
                shard == 0 ? 0 : replicaCounts[from] - replicaCounts[to],
                isNew(shard, from));
        change(shard, from);
        return Optional.of(move);
    }

    private void change(int shard, int node) {
        if (shard > 0) replicaCounts[node] += has(shard, node) ? -1 : 1;
        placed.set(shard, placed.get(shard).toggled(node));
    }

    private boolean has(int shard, int node) {
        return placed.get(shard).contains(node);
    }

    /// Returns whether the node had no replica of the shard before, and so would have to copy its log.
    private boolean isNew(int shard, int node) {
        return !before.get(shard).contains(node);
    }

    /// Returns the number of other replicas of the shard in this node's rack.
    private int replicasInRack(int shard, int node) {
        var rack = racks.get(node);
        if (rack.isEmpty()) return 0;
        var replicas = placed.get(shard);
        int count = 0;
        for (int i = 0; i < replicas.size(); i++)
            if (replicas.at(i) != node && racks.get(replicas.at(i)).equals(rack)) count++;
        return count;
    }

    /// Returns the node from which a replica of the shard should be removed first. Ties go to the highest node
    /// number.
    private int worst(int shard) {
        return placed.get(shard).stream()
                .reduce((found, node) -> compare(shard, node, found) >= 0 ? node : found)
                .orElseThrow();
    }

    /// Returns the best node outside `except` for a new replica of the shard. Ties are broken in circular order,
    /// starting at the node with the same number as the shard, which is its default leader.
    private int best(int shard, MemberSet except) {
        return IntStream.concat(
                        nodes.stream().filter(node -> node >= shard),
                        nodes.stream().filter(node -> node < shard))
                .filter(node -> !except.contains(node))
                .reduce((found, node) -> compare(shard, node, found) < 0 ? node : found)
                .orElseThrow();
    }

    private int compare(int shard, int one, int other) {
        int byCrowd = Integer.compare(replicasInRack(shard, one), replicasInRack(shard, other));
        return byCrowd != 0 || shard == 0 ? byCrowd : Integer.compare(replicaCounts[one], replicaCounts[other]);
    }
}
