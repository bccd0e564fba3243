// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.time.Duration;

/// A message that is delivered later than it was sent, or never: it waits for the end of its transaction, or for its
/// delivery time.
///
/// `sent` has no queue offset at which consumers find it. `delay` is the requested delay, or zero if there is none.
public record DeferredMessage(SentMessage sent, Fate fate, Duration delay) {
    /// Whether the message should reach consumers, as far as its sender knows.
    public enum Fate {
        DELIVERED,
        /// Rolled back, or rejected on every attempt.
        WITHHELD,
        /// The sender does not know whether the message was stored.
        OPEN
    }

    public SentMessageId id() {
        return sent.id();
    }
}
