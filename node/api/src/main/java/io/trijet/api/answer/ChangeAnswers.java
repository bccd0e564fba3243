// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The results of changes requested from a node by POST.
public final class ChangeAnswers {
    private ChangeAnswers() {}

    /// The result of a promotion. `lostBytes` and `lostMessages` are negative if unknown.
    public record Promotion(long term, long lostBytes, long lostMessages) {}

    public record Handover(String leader, long term) {}

    public record DrainResult(boolean drained) {}

    public record UpgradeResult(int featureLevel) {}

    public record ClockResult(boolean confirmed) {}

    /// A redriven dead letter: its topic and broker name, and whether the new message is committed.
    public record RedriveResult(
            String topic, @JsonProperty("group") String brokerName, boolean isSafe) {}
}
