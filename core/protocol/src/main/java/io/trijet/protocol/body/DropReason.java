// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import java.util.Locale;

/// Why messages will not reach a consumer group. The log stores the ordinal, so new reasons go at the end.
public enum DropReason {
    /// Retention deleted the messages before the group had committed or acknowledged them.
    RETENTION,
    /// Retention deleted the group's dead letters, whether they were redriven or not.
    DEAD_LETTER_RETENTION,
    /// An operator reset the group's offset past the messages.
    RESET,
    /// An operator deleted the topic or the group.
    DELETION,
    /// Consumption failed in a group that has no retry queues.
    RETRIES_DISABLED,
    /// No producer committed or rolled back the transaction.
    TRANSACTION_GIVEN_UP,
    /// An operator accepted the loss: in a forced recovery, in a restore, or by discarding corrupt records.
    DATA_LOSS;

    /// Returns the name used in JSON and in metrics.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
