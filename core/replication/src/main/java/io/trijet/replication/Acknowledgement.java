// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The acknowledgement that a producer can be given for a message that was just appended.
public enum Acknowledgement {
    /// The message is acknowledged once it is committed, that is, below `safeEnd` (the high watermark).
    WHEN_SAFE,
    /// No in-sync replica is available to commit the message. It is stored locally and will be served once it is
    /// committed; the producer receives `SLAVE_NOT_AVAILABLE` immediately.
    STORED_ONLY
}
