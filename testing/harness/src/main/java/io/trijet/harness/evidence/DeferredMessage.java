// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.time.Duration;

/// A message that consumers get later than it was sent, or never: it waits for the end of its transaction, or for its
/// time.
///
/// `sent` has no place where consumers find it. `delay` is what the sender asked for, zero without a time.
public record DeferredMessage(SentMessage sent, Fate fate, Duration delay) {
    /// Outcome that the message's sender decided, or was told.
    public enum Fate {
        DELIVERED,
        /// Rolled back, or refused each time that it was sent.
        WITHHELD,
        /// Nobody said whether it is stored.
        OPEN
    }

    public SentMessageId id() {
        return sent.id();
    }
}
