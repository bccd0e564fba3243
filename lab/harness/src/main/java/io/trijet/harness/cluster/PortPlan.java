// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.util.List;
import java.util.stream.IntStream;

/// The ports of a cluster on this machine. The port 2 below each client port is reserved for its VIP channel, which
/// older clients use by default. `isDense`: the ports are consecutive, in a `PortBlock`.
public record PortPlan(
        int lab, int firstHttp, int firstNamesrv, int firstGrpc, int firstMember, int firstBroker, boolean isDense) {
    /// The offset of the first gRPC port within a cluster's `PortBlock`. The gRPC ports come after all broker
    /// ports.
    private static final int GRPC_IN_BLOCK = PortBlock.SIZE - 10;

    private static final int NODE_STEP = 10;
    private static final int SHARD_STEP = 100;

    /// Returns RocketMQ's default ports, with 8070 for the lab.
    public static PortPlan standard() {
        return new PortPlan(8070, 8071, 9876, 8081, 10_912, 10_911, false);
    }

    /// Returns ports within the `PortBlock` that starts at `first`, for an additional cluster on the same machine.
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

    /// Returns the client ports of a node's shards, in shard order. They do not depend on the number of nodes.
    public List<Integer> shards(int node, int shardCount) {
        return IntStream.range(0, shardCount)
                .map(shard -> isDense
                        ? dense(node * shardCount + shard)
                        : firstBroker + node * NODE_STEP + shard * SHARD_STEP)
                .boxed()
                .toList();
    }

    /// Returns the n-th broker port in a `PortBlock`, at offsets 0, 1, 4, 5, 8 and so on. The gaps are for
    /// RocketMQ's VIP channel, which uses the broker port minus 2.
    private int dense(int number) {
        return firstBroker + number / 2 * 4 + number % 2;
    }
}
