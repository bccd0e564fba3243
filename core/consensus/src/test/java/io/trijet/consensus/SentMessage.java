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

    record Ack(int from, int to, long term, long position, long echoNanos) implements SentMessage {}
}
