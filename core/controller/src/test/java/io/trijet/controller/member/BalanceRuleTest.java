// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Balance and room against a model of disks: each has the copies of a list, and nothing else.
final class BalanceRuleTest {
    private static final long GIB = 1L << 30;
    private static final int MAX_PERCENT = 85;

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static NodeList nodes(int count, int shards) {
        var members = new LinkedHashMap<NodeId, Address>();
        for (int i = 0; i < count; i++) members.put(node(i), new Address("10.0.0." + i, 1));
        return NodeList.formed(members).withReplicationFactor(3, shards);
    }

    private static DiskUsage usage(NodeList list, long diskGib, List<Long> shardGib) {
        var reports = new TreeMap<NodeId, DiskReport>();
        for (var node : list.with(Role.VOTER)) {
            var stored = IntStream.range(0, shardGib.size())
                    .mapToObj(shard -> list.hasReplica(shard, node) ? shardGib.get(shard) * GIB : 0)
                    .toList();
            long used = stored.stream().mapToLong(Long::longValue).sum();
            reports.put(node, new DiskReport(diskGib * GIB, used, stored));
        }
        return new DiskUsage(reports, MAX_PERCENT);
    }

    private static double fullest(NodeList list, DiskUsage usage) {
        return list.with(Role.VOTER).stream()
                .mapToDouble(node -> usage.share(list, node))
                .max()
                .orElseThrow();
    }

    /// Six nodes, and four shards besides the first. Those of `n0` are large.
    private static List<Long> largeAtTheFirstNode(NodeList list) {
        return IntStream.range(0, 5)
                .mapToObj(shard -> shard > 0 && list.hasReplica(shard, node(0)) ? 30L : 1L)
                .toList();
    }

    @Test
    void large_replicas_are_exchanged_for_small_ones_until_the_disks_are_balanced() {
        var list = nodes(6, 5);
        var sizes = largeAtTheFirstNode(list);
        assertThat(fullest(list, usage(list, 100, sizes))).isEqualTo(0.61);
        var balanced = balanced(list, 100, sizes);
        var usage = usage(balanced, 100, sizes);
        assertThat(fullest(balanced, usage)).isEqualTo(0.32);
        assertThat(new BalanceRule(balanced, usage).isUneven()).isFalse();
    }

    @Test
    void nothing_moves_while_a_voter_has_not_reported_or_for_a_small_difference() {
        var list = nodes(6, 5);
        var sizes = largeAtTheFirstNode(list);
        assertThat(new BalanceRule(list, usage(list, 1_000, sizes)).next()).isEmpty();
        var usage = usage(list, 100, sizes);
        usage.reports().remove(node(5));
        assertThat(new BalanceRule(list, usage).next()).isEmpty();
    }

    @Test
    void a_change_is_rejected_above_the_limit_of_a_disk_and_not_at_it() {
        var list = nodes(4, 5);
        var without = list.with(node(3), Role.LEAVING);
        assertThat(usage(list, 1_000, List.of(10L, 209L, 210L, 210L, 210L)).objection(list, without))
                .isEmpty();
        assertThat(usage(list, 1_000, List.of(10L, 211L, 210L, 210L, 210L)).objection(list, without))
                .hasValueSatisfying(why -> assertThat(why.message()).contains("n0 must copy 21", "85 % full"));
    }

    @Test
    void full_nodes_do_not_block_a_change_that_adds_no_replica_to_them() {
        var list = nodes(4, 5);
        var usage = usage(list, 100, List.of(5L, 30L, 30L, 30L, 30L));
        var voters = list.with(Role.VOTER);
        voters.add(node(4));
        var coming = new TreeMap<>(Map.of(node(4), new Address("10.0.0.4", 1)));
        assertThat(usage.objection(list, list.after(voters, coming, Set.of()))).isEmpty();
    }

    @Test
    @Tag("long")
    void balancing_terminates_fills_no_disk_and_keeps_replicas_in_different_racks() {
        int moved = 0;
        for (long seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            int count = 4 + random.nextInt(NodeConfig.MAX_MEMBERS - 3);
            int shards = 2 + random.nextInt(NodeConfig.MAX_SHARDS - 1);
            var racks = new HashMap<NodeId, String>();
            for (int i = 0; i < count; i++) racks.put(node(i), "r" + i % 3);
            var list = nodes(count, shards).withRacks(racks);
            var sizes = LongStream.range(0, shards)
                    .mapToObj(_ -> 1L << random.nextInt(8))
                    .toList();
            long diskGib = (long) (fullest(list, usage(list, 1, sizes)) * (1.1 + random.nextDouble()) + 1);
            var balanced = balanced(list, diskGib, sizes);
            moved += balanced.number() - list.number();
            for (int shard = 1; shard < shards; shard++)
                assertThat(balanced.votersOf(shard).stream().map(racks::get))
                        .as("seed %d", seed)
                        .containsExactlyInAnyOrder("r0", "r1", "r2");
        }
        assertThat(moved).isGreaterThan(100);
    }

    private static NodeList balanced(NodeList first, long diskGib, List<Long> sizes) {
        var list = first;
        while (true) {
            var usage = usage(list, diskGib, sizes);
            var next = new BalanceRule(list, usage).next();
            if (next.isEmpty()) return list;
            assertThat(fullest(next.get(), usage)).isLessThanOrEqualTo(fullest(list, usage));
            assertThat(next.get().isPlaced(sizes.size())).isTrue();
            assertThat(next.get().number() - first.number()).as("steps").isLessThan(3 * sizes.size());
            list = next.get();
        }
    }
}
