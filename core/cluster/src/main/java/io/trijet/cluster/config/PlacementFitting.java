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
    private final int[] kept;
    /// The nodes that the current path search has visited.
    private final BitSet passed = new BitSet();

    /// A candidate move of one replica, and its benefit. `fromCrowd` is the reduction in the shard's replicas that
    /// share its rack; `fromLoad` is the reduction in shards that share its node.
    private record Move(int shard, int from, int to, int fromCrowd, int fromLoad, boolean isFree) {
        boolean beats(Optional<Move> best) {
            boolean isGain = fromCrowd > 0 || (fromCrowd == 0 && fromLoad > 0);
            return isGain && (best.isEmpty() || isBetterThan(best.get()));
        }

        private boolean isBetterThan(Move other) {
            if (fromCrowd != other.fromCrowd) return fromCrowd > other.fromCrowd;
            return isFree == other.isFree ? fromLoad > other.fromLoad : isFree;
        }
    }

    PlacementFitting(int replicationFactor, List<MemberSet> byShard, MemberSet nodes, List<String> racks) {
        this.replicationFactor = replicationFactor;
        this.nodes = nodes;
        this.racks = racks;
        before = byShard;
        placed = new ArrayList<>(byShard);
        placed.replaceAll(keeping -> keeping.only(nodes::contains));
        kept = new int[racks.size()];
        for (var keeping : placed.subList(1, placed.size())) keeping.stream().forEach(node -> kept[node]++);
    }

    List<MemberSet> fitted() {
        voteInFirst();
        for (int shard = 1; shard < placed.size(); shard++) count(shard, replicationFactor);
        while (passOn()) {}
        for (var next = bestMove(1, placed.size()); next.isPresent(); next = bestMove(1, placed.size())) {
            make(next.get());
            while (passOn()) {}
        }
        return placed;
    }

    private void voteInFirst() {
        boolean haveAllVoted = before.getFirst().isEmpty();
        boolean areChosen = !haveAllVoted || nodes.size() > Placement.MAX_VOTERS;
        if (!areChosen || nodes.size() <= Placement.FIRST_VOTERS) {
            placed.set(0, MemberSet.NONE);
            return;
        }
        if (haveAllVoted) placed.set(0, nodes);
        count(0, Placement.FIRST_VOTERS);
        for (var next = bestMove(0, 1); next.isPresent(); next = bestMove(0, 1)) make(next.get());
    }

    private void make(Move move) {
        change(move.shard, move.from);
        change(move.shard, move.to);
    }

    private void count(int shard, int wanted) {
        while (placed.get(shard).size() > wanted) change(shard, worst(shard));
        while (placed.get(shard).size() < Math.min(wanted, nodes.size())) change(shard, best(shard, placed.get(shard)));
    }

    /// Balances load by reassigning replicas that are not created yet, which costs nothing: a node passes a replica
    /// to a second node, which passes another on, until the chain reaches a node that holds at least two fewer than
    /// the first. Returns false if there is no such chain.
    private boolean passOn() {
        int min = minKept();
        for (int i = 0; i < nodes.size(); i++) {
            int from = nodes.at(i);
            var path = new ArrayDeque<Move>();
            passed.clear();
            if (kept[from] - 2 < min || !findPath(from, kept[from] - 2, path)) continue;
            path.forEach(this::make);
            return true;
        }
        return false;
    }

    private int minKept() {
        return nodes.stream().map(node -> kept[node]).min().orElse(0);
    }

    private boolean findPath(int from, int max, ArrayDeque<Move> path) {
        passed.set(from);
        for (int shard = 1; shard < placed.size(); shard++) {
            int passing = shard;
            // Move each shard at most once per path; otherwise its replicas could end up in one rack.
            boolean mayPass =
                    has(shard, from) && isNew(shard, from) && path.stream().noneMatch(move -> move.shard == passing);
            for (int i = 0; mayPass && i < nodes.size(); i++) {
                int to = nodes.at(i);
                if (passed.get(to) || has(shard, to) || crowd(shard, to) > crowd(shard, from)) continue;
                path.add(new Move(shard, from, to, 0, 0, true));
                if (kept[to] <= max || findPath(to, max, path)) return true;
                path.removeLast();
            }
        }
        return false;
    }

    /// Returns the best move among the shards from `first` (inclusive) to `end` (exclusive), if any is an
    /// improvement.
    private Optional<Move> bestMove(int first, int end) {
        int min = minKept();
        Optional<Move> best = Optional.empty();
        for (int shard = first; shard < end; shard++) {
            var keeping = placed.get(shard);
            for (int i = 0; i < keeping.size(); i++) {
                int node = keeping.at(i);
                // An upper bound that avoids most searches: a move to the emptiest node, as if its rack
                // had no replica.
                var ideal = new Move(
                        shard,
                        node,
                        node,
                        crowd(shard, node),
                        shard == 0 ? 0 : kept[node] - 1 - min,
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
        int crowd = crowd(shard, from);
        var keeping = placed.get(shard);
        if (keeping.size() == nodes.size()) return Optional.empty();
        change(shard, from);
        int to = best(shard, keeping);
        var move = new Move(
                shard, from, to, crowd - crowd(shard, to), shard == 0 ? 0 : kept[from] - kept[to], isNew(shard, from));
        change(shard, from);
        return Optional.of(move);
    }

    private void change(int shard, int node) {
        if (shard > 0) kept[node] += has(shard, node) ? -1 : 1;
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
    private int crowd(int shard, int node) {
        var rack = racks.get(node);
        if (rack.isEmpty()) return 0;
        var keeping = placed.get(shard);
        int count = 0;
        for (int i = 0; i < keeping.size(); i++)
            if (keeping.at(i) != node && racks.get(keeping.at(i)).equals(rack)) count++;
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
        int byCrowd = Integer.compare(crowd(shard, one), crowd(shard, other));
        return byCrowd != 0 || shard == 0 ? byCrowd : Integer.compare(kept[one], kept[other]);
    }
}
