// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.time.Duration;

/// A message that is delivered later than it was sent, or never: it waits for the end of its transaction, or for its
/// delivery time.
///
/// `sent` has no queue offset at which consumers find it. `delay` is the requested delay, or zero if there is none.
public record DeferredMessage(SentMessage sent, Fate fate, Duration delay) {
    /// The expected outcome of a transactional or delayed message: whether consumers should receive it.
    public enum Fate {
        DELIVERED,
        /// The message must not be delivered, because its transaction was rolled back or every send attempt was
        /// rejected.
        WITHHELD,
        /// The sender does not know whether the message was stored.
        OPEN
    }

    public SentMessageId id() {
        return sent.id();
    }
}
