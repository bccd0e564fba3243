// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

/// One transaction as its producer knows it: where its half message was stored, if that was acknowledged, and how it
/// ended.
public record Transaction(String id, String broker, long halfPosition, boolean isCommitted) {
    /// Returns true if the producer received an acknowledgement for the half message.
    public boolean isAcknowledged() {
        return halfPosition >= 0;
    }
}
