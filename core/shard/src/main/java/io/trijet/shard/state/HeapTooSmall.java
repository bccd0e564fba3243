// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.environment.NodeId;

/// The objection to a node list that gives `node` more replicated state, `stateBytes`, than its heap can hold.
public record HeapTooSmall(NodeId node, long stateBytes) {
    public String message() {
        return node + " would have more replicated state than its heap can hold: restart it with TRIJET_NODE_HEAP="
                + StateSize.heapMebibytes(stateBytes) + "m, or add nodes first";
    }
}
