// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The replication mode of a cluster: which members must have a message before it is safe.
public enum ReplicationMode {
    /// One node, no replica.
    SINGLE,
    /// The leader answers on its own; replicas follow behind (RocketMQ: ASYNC_MASTER).
    ASYNC,
    /// The leader answers when a replica has it too (RocketMQ: SYNC_MASTER).
    SYNC,
    /// The leader is elected and answers when a majority has it (RocketMQ: DLedger).
    RAFT
}
