// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.MemberSet;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Placement alone, day by day over five years. A cluster in ten racks grows to 500 nodes, with a shard for each,
/// and shrinks to 400. Machines die and are replaced, or stay away and return, and each year so does a whole rack.
final class LargePlacementTest {
    private static final int COPIES = 3;
    private static final int RACKS = 10;
    private static final int YEAR = 365;
    private static final int MAX_NODES = 500;

    private final Random random = new Random(1);
    private final List<String> racks = new ArrayList<>();
    private final PriorityQueue<Return> returns = new PriorityQueue<>();
    private MemberSet nodes = MemberSet.NONE;
    private Placement placement = Placement.of(COPIES, 1);
    private int away;
    private int changes;
    private int made;
    private int needed;

    private record Return(int day, MemberSet nodes) implements Comparable<Return> {
        @Override
        public int compareTo(Return other) {
            return Integer.compare(day, other.day);
        }
    }

    @Test
    @Tag("long")
    void every_change_leaves_copies_in_three_racks_and_evenly_spread_and_moves_few() {
        for (int i = 0; i < RACKS; i++) buy();
        placement = placement.fittedTo(nodes, racks);
        int max = 0;
        for (int day = 1; day <= 5 * YEAR; day++) {
            live(day);
            max = Math.max(max, nodes.size());
        }
        assertThat(max).isEqualTo(MAX_NODES);
        assertThat(nodes.size() + away).isEqualTo(400);
        assertThat(changes).isGreaterThan(1_000);
        assertThat(made).as("copies made").isBetween(needed, needed + needed / 20);
    }

    private void live(int day) {
        int wanted = day < 4 * YEAR ? Math.min(MAX_NODES, RACKS + day) : Math.max(400, MAX_NODES + 4 * YEAR - day);
        while (!returns.isEmpty() && returns.peek().day <= day) {
            var back = returns.remove().nodes;
            away -= back.size();
            change(() -> nodes = nodes.with(back));
        }
        // One machine in ten dies in a year, and two are away for some days.
        if (random.nextInt(10 * YEAR) < nodes.size()) change(() -> nodes = nodes.without(any()));
        if (random.nextInt(5 * YEAR) < nodes.size()) stayAway(day, MemberSet.of(any())::contains);
        if (day % YEAR == 200) stayAway(day, node -> racks.get(node).equals("r" + day / YEAR));
        while (nodes.size() + away < wanted) change(this::buy);
        while (shards() <= nodes.size()) change(() -> placement = placement.withOneMore());
        while (nodes.size() + away > wanted) change(() -> nodes = nodes.without(any()));
    }

    private int any() {
        return nodes.at(random.nextInt(nodes.size()));
    }

    private void buy() {
        nodes = nodes.with(racks.size());
        racks.add("r" + racks.size() % RACKS);
    }

    private void stayAway(int day, IntPredicate isAway) {
        var gone = nodes.filter(isAway);
        away += gone.size();
        returns.add(new Return(day + 1 + random.nextInt(5), gone));
        change(() -> nodes = nodes.filter(isAway.negate()));
    }

    private int shards() {
        return placement.byShard().size();
    }

    private void change(Runnable change) {
        changes++;
        change.run();
        var before = placement;
        placement = before.fittedTo(nodes, racks);
        assertThat(placement.fits(nodes, shards())).isTrue();
        assertThat(placement.fittedTo(nodes, racks))
                .as("nothing moves by itself")
                .isEqualTo(placement);
        for (var keeping : placement.byShard())
            assertThat(keeping.stream().mapToObj(racks::get).distinct().count()).isEqualTo(keeping.size());
        int[] kept = kept(placement);
        var spread = nodes.stream().map(node -> kept[node]).summaryStatistics();
        // Each shard of a fuller node may have a copy in the rack of the emptier one already.
        assertThat(spread.getMax() - spread.getMin()).as("balance").isLessThanOrEqualTo(2);
        made += made(before);
        needed += needed(before);
    }

    private int[] kept(Placement placed) {
        int[] kept = new int[racks.size()];
        for (var keeping : placed.byShard().subList(1, shards()))
            keeping.stream().forEach(node -> kept[node]++);
        return kept;
    }

    private int made(Placement before) {
        return IntStream.range(1, shards())
                .map(shard -> COPIES
                        - placement
                                .byShard()
                                .get(shard)
                                .countIn(before.byShard().get(shard)))
                .sum();
    }

    /// Whoever decides, and even without racks: those that are missing, and those that nodes keep beyond their
    /// share.
    private int needed(Placement before) {
        int missing = IntStream.range(1, shards())
                .map(shard -> COPIES - before.byShard().get(shard).countIn(nodes))
                .sum();
        int all = COPIES * (shards() - 1);
        int[] kept = kept(before);
        int[] fullest = nodes.stream().map(node -> -kept[node]).sorted().toArray();
        int beyond = 0;
        for (int i = 0; i < fullest.length; i++)
            beyond += Math.max(0, -fullest[i] - all / fullest.length - (i < all % fullest.length ? 1 : 0));
        return missing + beyond;
    }
}
