// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import java.util.List;

/// What a list of edits would do: one difference for each edited resource, in the order of the edits. `brokerNames`
/// are all of the cluster.
public record Preview(
        List<String> brokerNames, List<Difference> differences, List<Warning> warnings, ExpectedState expected)
        implements EditResult {
    /// A way in which a change of a topic can harm its messages.
    public enum Risk {
        DELETES_MESSAGES,
        /// A retention limit is new or lower, or the topic falls back to the log's retention.
        SHORTENS_RETENTION,
        HIDES_QUEUES,
        /// The writable queues of a FIFO topic change.
        MOVES_KEYS
    }

    /// Has no message counts, because only each broker name's leader knows them.
    public record Warning(String topic, Risk risk) {}
}
