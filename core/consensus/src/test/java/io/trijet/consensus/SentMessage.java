// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;

/// Message between model members: one of the core's, or one of a driver's that move the log.
sealed interface SentMessage {
    int from();

    int to();

    record Election(int from, int to, RaftMessage message) implements SentMessage {}

    /// The leader's whole log at the moment of sending, one record for each position, each its term. A real
    /// driver sends less; what the receiver makes of it is the same.
    record Append(int from, int to, long term, List<Long> records, long safe, long sentNanos) implements SentMessage {}

    /// Continues the receiver's log after the records `below`, with a state that belongs to `stateAt`. A real snapshot
    /// has only the term, position and checksum of the last of those records.
    record Snapshot(int from, int to, long term, List<Long> below, int stateAt) implements SentMessage {
        int at() {
            return below.size();
        }
    }

    record Ack(int from, int to, long term, long position, long echoNanos) implements SentMessage {}
}
