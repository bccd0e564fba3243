// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;
import java.util.Optional;

/// What a change of settings would delete: the response of `POST /v1/config/preview`.
///
/// `shortened` are the cluster's values that would decrease. `brokerNames` are all broker names of the cluster, and
/// `counts` covers those of which this node has a replica; it is empty if nothing is shortened.
/// `expected` is the digest of the scope's settings, for `POST /v1/config`; it is empty until an upgrade is finished.
public record DeletionPreview(
        List<Shortened> shortened, List<String> brokerNames, List<Count> counts, Optional<String> expected) {
    public DeletionPreview {
        shortened = List.copyOf(shortened);
        brokerNames = List.copyOf(brokerNames);
        counts = List.copyOf(counts);
    }

    public record Shortened(String key, String from, String to) {}

    /// The number of messages in one shard that are currently retained, but that the proposed settings would delete
    /// immediately.
    public record Count(String brokerName, long messages) {}
}
