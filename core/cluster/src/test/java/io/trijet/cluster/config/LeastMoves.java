// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// How few copies have to be made so that each shard has its number and all nodes keep the same, or one more: a flow of
/// copies from shards to nodes with the lowest cost, where a copy that is there costs nothing. Slow, and exact.
final class LeastMoves {
    private static final int SHARE = -1_000;

    private final List<int[]> edges = new ArrayList<>();
    private final int end;

    private LeastMoves(int end) {
        this.end = end;
    }

    /// `kept` has the bits of the nodes for each shard, `nodes` those that are there.
    static int of(List<Integer> kept, int nodes, int copies) {
        int first = kept.size();
        var flow = new LeastMoves(first + Integer.SIZE);
        int all = copies * kept.size();
        int share = all / Integer.bitCount(nodes);
        for (int shard = 0; shard < kept.size(); shard++) {
            for (int i = 0; i < copies; i++) flow.edge(flow.end + 1, shard, 0);
            for (int node = 0; node < Integer.SIZE - 1; node++)
                if ((nodes & 1 << node) != 0)
                    flow.edge(shard, first + node, (kept.get(shard) & 1 << node) == 0 ? 1 : 0);
        }
        for (int node = 0; node < Integer.SIZE - 1; node++) {
            if ((nodes & 1 << node) == 0) continue;
            for (int i = 0; i < share; i++) flow.edge(first + node, flow.end, SHARE);
            if (all % Integer.bitCount(nodes) > 0) flow.edge(first + node, flow.end, 0);
        }
        int cost = 0;
        for (int i = 0; i < all; i++) cost += flow.augment();
        return cost - SHARE * share * Integer.bitCount(nodes);
    }

    /// Each of room one; the way back follows it.
    private void edge(int from, int to, int cost) {
        edges.add(new int[] {from, to, cost, 1});
        edges.add(new int[] {to, from, -cost, 0});
    }

    private int augment() {
        var costs = new int[end + 2];
        var by = new int[end + 2];
        Arrays.fill(costs, Integer.MAX_VALUE);
        costs[end + 1] = 0;
        for (boolean isBetter = true; isBetter; ) {
            isBetter = false;
            for (int i = 0; i < edges.size(); i++) {
                var edge = edges.get(i);
                if (edge[3] == 0 || costs[edge[0]] == Integer.MAX_VALUE) continue;
                if (costs[edge[0]] + edge[2] >= costs[edge[1]]) continue;
                costs[edge[1]] = costs[edge[0]] + edge[2];
                by[edge[1]] = i;
                isBetter = true;
            }
        }
        for (int at = end; at != end + 1; at = edges.get(by[at])[0]) {
            edges.get(by[at])[3]--;
            edges.get(by[at] ^ 1)[3]++;
        }
        return costs[end];
    }
}
