// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import io.trijet.tools.wire.AckStatus;
import java.util.Optional;

/// One send of an application, with the outcome that its client reported.
///
/// `place` is where an acknowledged message was stored, and empty otherwise; `brokerId` is the broker's own id for it.
/// `attempts`: how often the client actually sent it. Times are from one monotonic clock. `why`: the client's error for
/// an unacknowledged send, otherwise empty.
public record SentMessage(
        SentMessageId id,
        AckStatus outcome,
        Optional<MessagePlace> place,
        String brokerId,
        int attempts,
        long beganNanos,
        long endedNanos,
        String why) {
    public static final String TAG_A = "TagA";

    /// Creates the record of a send that has just completed, without a queue offset, for clients that do not report
    /// one. The send counts as acknowledged if `failure` is empty; otherwise its outcome is unknown.
    public static SentMessage unplaced(SentMessageId id, long beganNanos, String failure) {
        var outcome = failure.isEmpty() ? AckStatus.ACKNOWLEDGED : AckStatus.UNKNOWN;
        return new SentMessage(id, outcome, Optional.empty(), "", 1, beganNanos, System.nanoTime(), failure);
    }

    public boolean isAcknowledged() {
        return outcome == AckStatus.ACKNOWLEDGED;
    }

    /// Converts this send, which must have been acknowledged, to the entry used to verify later that it is stored.
    public Acknowledged acknowledged() {
        var at = place.orElseThrow();
        return new Acknowledged(id, at.queue(), at.offset(), brokerId, attempts);
    }

    /// Returns whether the message carries `TagA`. An application that uses tags alternates between `TagA` and
    /// `TagB`.
    public static boolean hasTagA(SentMessageId id) {
        return id.sequence() % 2 == 0;
    }
}
