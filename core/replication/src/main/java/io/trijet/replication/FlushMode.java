// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Moment from which a byte counts as being on a member's disk (RocketMQ: `FlushDiskType`).
public enum FlushMode {
    /// After fsync: it survives a power cut.
    SYNC,
    /// Once it is written: it survives the process, not the machine. Forced every now and then.
    ASYNC
}
