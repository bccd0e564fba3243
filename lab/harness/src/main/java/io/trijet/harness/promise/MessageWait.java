// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientRole;

/// The time for which a message waited for one step. `who` is the producer or the reader. If the wait is not over,
/// `toMicros` is the time of the judgement, and `queue` is the one that the producer reported, if any.
public record MessageWait(
        Stage stage,
        ClientRole role,
        String who,
        String id,
        String queue,
        long fromMicros,
        long toMicros,
        boolean isOver) {
    /// What a message waits for.
    public enum Stage {
        /// Its acknowledgement, from the first attempt to send it.
        SEND,
        /// Its first listener call, from when it was due.
        DELIVERY,
        /// The next listener call, from one that failed.
        RETRY
    }

    public long micros() {
        return Math.max(0, toMicros - fromMicros);
    }
}
