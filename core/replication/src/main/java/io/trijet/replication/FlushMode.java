// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The point at which data counts as being on a member's disk (RocketMQ: `FlushDiskType`).
public enum FlushMode {
    /// Data counts as stored once it is fsynced, so it survives a power failure.
    SYNC,
    /// Data counts as stored once it is written, so it survives a crash of the process, but not of the machine. The
    /// log is fsynced periodically.
    ASYNC
}
