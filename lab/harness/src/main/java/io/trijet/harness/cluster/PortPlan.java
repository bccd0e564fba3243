// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.util.List;
import java.util.stream.IntStream;

/// The ports of a cluster on this machine. The port 2 below each client port is reserved for its VIP channel, which
/// older clients use by default. `isDense`: the ports are consecutive, in a `PortBlock`.
public record PortPlan(
        int lab, int firstHttp, int firstNamesrv, int firstGrpc, int firstMember, int firstBroker, boolean isDense) {
    /// In a block, behind the ports of all shards.
    private static final int GRPC_IN_BLOCK = PortBlock.SIZE - 10;

    private static final int NODE_STEP = 10;
    private static final int SHARD_STEP = 100;

    /// RocketMQ's customary ports, and 8070 for the lab.
    public static PortPlan standard() {
        return new PortPlan(8070, 8071, 9876, 8081, 10_912, 10_911, false);
    }

    /// Within a `PortBlock`, for a second cluster on the same machine.
    public static PortPlan startingAt(int first) {
        if (first < 1024 || first > 65_535 - PortBlock.SIZE) {
            throw new IllegalArgumentException(
                    "the first port must be 1024 to " + (65_535 - PortBlock.SIZE) + ", was " + first);
        }
        return new PortPlan(first, first + 1, first + 10, first + GRPC_IN_BLOCK, first + 20, first + 32, true);
    }

    public int http(int node) {
        return firstHttp + node;
    }

    public int namesrv(int node) {
        return firstNamesrv + node;
    }

    public int grpc(int node) {
        return firstGrpc + node;
    }

    public int member(int node) {
        return firstMember + node * (isDense ? 1 : NODE_STEP);
    }

    /// Where clients reach the shards of one node, in the order of their numbers, however many nodes there are.
    public List<Integer> shards(int node, int shardCount) {
        return IntStream.range(0, shardCount)
                .map(shard -> isDense
                        ? dense(node * shardCount + shard)
                        : firstBroker + node * NODE_STEP + shard * SHARD_STEP)
                .boxed()
                .toList();
    }

    /// Always two ports for clients, then the two VIP channels of the next two.
    private int dense(int number) {
        return firstBroker + number / 2 * 4 + number % 2;
    }
}
