// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The point at which data counts as being on a member's disk (RocketMQ: `FlushDiskType`).
public enum FlushMode {
    /// After fsync: it survives a power cut.
    SYNC,
    /// Once it is written: it survives a crash of the process, but not of the machine. Fsynced periodically.
    ASYNC
}
