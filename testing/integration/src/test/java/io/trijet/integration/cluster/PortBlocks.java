// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.PortBlock;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/// The port blocks of this process's clusters. A cluster that was closed keeps its block while a few more are:
/// clients of its test may still look for its nodes. There are 60 blocks on a machine.
final class PortBlocks {
    private static final int MOST_RESTING = 8;
    private static final Map<Integer, PortBlock> USED = new HashMap<>();
    private static final Queue<PortBlock> RESTING = new ArrayDeque<>();

    private PortBlocks() {}

    /// The first port of a new block.
    static synchronized int claim() throws ClusterException {
        var block = PortBlock.claim();
        USED.put(block.first(), block);
        return block.first();
    }

    /// Nobody listens any more in the block that has this port.
    static synchronized void rest(int port) {
        USED.values().stream()
                .filter(block -> port >= block.first() && port < block.first() + PortBlock.SIZE)
                .findFirst()
                .ifPresent(block -> {
                    USED.remove(block.first());
                    RESTING.add(block);
                });
        while (RESTING.size() > MOST_RESTING) RESTING.remove().close();
    }
}
