// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The acknowledgement that a producer can be given for a message that was just appended.
public enum Acknowledgement {
    /// Wait: the message is acknowledged when `safeEnd` passes it.
    WHEN_SAFE,
    /// No replica is connected that could make the message safe. It is stored locally and will be served once it is
    /// safe; the producer receives `SLAVE_NOT_AVAILABLE` immediately.
    STORED_ONLY
}
