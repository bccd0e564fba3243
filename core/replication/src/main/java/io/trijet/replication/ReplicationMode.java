// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The replication mode of a cluster: which members must have a message before it is committed.
public enum ReplicationMode {
    /// One node, no replica.
    SINGLE,
    /// The leader acknowledges without waiting for replicas (RocketMQ: ASYNC_MASTER).
    ASYNC,
    /// The leader acknowledges a message once a replica also has it (RocketMQ: SYNC_MASTER).
    SYNC,
    /// The leader is elected, and acknowledges a message once a majority has it (RocketMQ: DLedger).
    RAFT
}
