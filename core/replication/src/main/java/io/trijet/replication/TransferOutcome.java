// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;

/// Result of a leadership transfer.
public sealed interface TransferOutcome {
    /// The transfer succeeded: `to` is the leader of `term`, as far as this member knows.
    record Transferred(NodeId to, long term) implements TransferOutcome {}

    /// Leadership did not move. `why` describes the obstacle and what to do.
    record Rejected(String why) implements TransferOutcome {}
}
