// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import java.util.List;

/// The effect that a list of edits would have: one difference for each edited resource, in the order of the edits.
/// `brokerNames` lists every broker name of the cluster.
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

    /// A risk to one topic. It has no message counts, because only each shard's leader knows them.
    public record Warning(String topic, Risk risk) {}
}
