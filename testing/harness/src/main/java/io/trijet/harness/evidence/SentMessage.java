// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import io.trijet.tools.wire.AckStatus;
import java.util.Optional;

/// One send of an application, as its client told how it ended.
///
/// `place` is where an acknowledged one was stored, empty otherwise; `brokerId` is the broker's own name for it.
/// `attempts`: how often the client really sent it. Times are of one monotonic clock. `why`: what the client said of
/// one that was not acknowledged, else empty.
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

    /// A send that ends now, by a client that reports neither places nor attempts. Acknowledged if `failure` is empty;
    /// else any of the client's tries can have left a copy.
    public static SentMessage unplaced(SentMessageId id, long beganNanos, String failure) {
        var outcome = failure.isEmpty() ? AckStatus.ACKNOWLEDGED : AckStatus.UNKNOWN;
        return new SentMessage(id, outcome, Optional.empty(), "", 1, beganNanos, System.nanoTime(), failure);
    }

    public boolean isAcknowledged() {
        return outcome == AckStatus.ACKNOWLEDGED;
    }

    /// As the ledger has it. Only of one that was acknowledged.
    public Acknowledged acknowledged() {
        var at = place.orElseThrow();
        return new Acknowledged(id, at.queue(), at.offset(), brokerId, attempts);
    }

    /// Half of the messages of an application that tags them carry this tag, the others `TagB`.
    public static boolean hasTagA(SentMessageId id) {
        return id.sequence() % 2 == 0;
    }
}
