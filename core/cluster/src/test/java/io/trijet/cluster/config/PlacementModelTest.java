// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.MemberSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters of up to 31 nodes over thousands of steps, in which nodes join, leave, stay away and come back: whatever
/// the order, each shard has its copies, no node has many more than another, and no copy moves without need.
final class PlacementModelTest {
    private static final int NODES = 31;
    private static final int STEPS = 1_000;
    private static final int COPIES = 3;

    private final List<String> racks = new ArrayList<>();
    private int nodes = 0b111;
    private int shards = 3;
    private Placement placement = Placement.of(COPIES, shards);

    private static IntStream in(int nodes) {
        return IntStream.range(0, NODES).filter(node -> (nodes & 1 << node) != 0);
    }

    private static int bits(Placement placed, int shard) {
        return placed.byShard().get(shard).bits().intValueExact();
    }

    /// A node comes or goes, several at once now and then, or the cluster gets a shard.
    private void change(Random random) {
        int changes = random.nextInt(5) == 0 ? 1 + random.nextInt(4) : 1;
        for (int i = 0; i < changes; i++) nodes ^= 1 << random.nextInt(NODES);
        while (Integer.bitCount(nodes) < COPIES) nodes |= 1 << random.nextInt(NODES);
        if (shards < NodeConfig.MAX_SHARDS && random.nextInt(100) == 0) {
            shards++;
            placement = placement.withOneMore();
        }
    }

    private int kept(Placement placed, int node) {
        return (int) IntStream.range(1, shards)
                .filter(shard -> placed.hasReplica(shard, node))
                .count();
    }

    private int moved(Placement before) {
        int count = 0;
        for (int shard = 1; shard < shards; shard++)
            count += Integer.bitCount(bits(placement, shard) & ~bits(before, shard));
        return count;
    }

    /// So many have to be made whoever decides: those that are missing, or without which a node keeps less than its
    /// share. Sometimes `LeastMoves` finds that one more is.
    private int needed(Placement before) {
        int missing = IntStream.range(1, shards)
                .map(shard -> COPIES - Integer.bitCount(bits(before, shard) & nodes))
                .sum();
        int count = Integer.bitCount(nodes);
        int all = COPIES * (shards - 1);
        int[] max = in(nodes).map(node -> -kept(before, node)).sorted().toArray();
        int lacking = 0;
        for (int i = 0; i < count; i++) lacking += Math.max(0, all / count + (i < all % count ? 1 : 0) + max[i]);
        return Math.max(missing, lacking);
    }

    private void checkPlaced() {
        assertThat(placement.fits(MemberSet.ofBits(nodes), shards)).isTrue();
        assertThat(placement.fittedTo(MemberSet.ofBits(nodes), racks))
                .as("nothing moves by itself")
                .isEqualTo(placement);
    }

    /// All vote, or five, of which only those are others that take the place of one that left.
    private void checkFirst(Placement before) {
        int now = bits(placement, 0);
        int then = bits(before, 0);
        if (now == 0 || then == 0) return;
        assertThat(Integer.bitCount(now & ~then)).isEqualTo(Integer.bitCount(then & ~nodes));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void replicas_are_balanced_with_the_fewest_moves(long seed) {
        var random = new Random(seed);
        for (int node = 0; node < NODES; node++) racks.add("");
        for (int step = 0; step < STEPS; step++) {
            var before = placement;
            placement = placement.fittedTo(MemberSet.ofBits(nodes), racks);
            checkPlaced();
            checkFirst(before);
            var kept = in(nodes).map(node -> kept(placement, node)).summaryStatistics();
            assertThat(kept.getMax() - kept.getMin()).as("balance").isLessThan(2);
            if (moved(before) > needed(before))
                assertThat(moved(before))
                        .as("moves in step " + step)
                        .isEqualTo(LeastMoves.of(
                                IntStream.range(1, shards)
                                        .mapToObj(shard -> bits(before, shard))
                                        .toList(),
                                nodes,
                                COPIES));
            change(random);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void replicas_are_spread_over_as_many_racks_as_possible(long seed) {
        var random = new Random(seed);
        int count = 2 + random.nextInt(5);
        for (int node = 0; node < NODES; node++) racks.add("r" + random.nextInt(count));
        for (int step = 0; step < STEPS; step++) {
            placement = placement.fittedTo(MemberSet.ofBits(nodes), racks);
            checkPlaced();
            long present = in(nodes).mapToObj(racks::get).distinct().count();
            for (int shard = 1; shard < shards; shard++)
                assertThat(in(bits(placement, shard)).mapToObj(racks::get).distinct())
                        .hasSize((int) Math.min(COPIES, present));
            int first = bits(placement, 0);
            if (first != 0)
                assertThat(in(first).mapToObj(racks::get).distinct())
                        .hasSize((int) Math.min(Placement.FIRST_SHARD_VOTERS, present));
            change(random);
        }
    }
}
