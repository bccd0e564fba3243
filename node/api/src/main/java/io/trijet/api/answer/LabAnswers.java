// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.api.answer.ChangeAnswers.Promotion;
import java.util.List;
import java.util.Optional;

/// Responses of the lab that other programs read.
public final class LabAnswers {
    private LabAnswers() {}

    /// `GET /v1/cluster`: the nodes' processes. `mode` is empty while there is no cluster.
    public record LabCluster(Optional<String> mode, List<LabNode> nodes) {}

    /// One node. `state` is that of its process, or `drained` while it runs and counts for nothing.
    /// `silentMillis` is 0 while it answers, and counts since its last answer or its start.
    /// `since`: when its process came into its state.
    public record LabNode(
            String node,
            Optional<Long> pid,
            String state,
            boolean answers,
            long silentMillis,
            long since,
            String broker,
            String namesrv,
            String http,
            Optional<Long> rssBytes) {}

    /// `outcome` is the node's own account: term, and what the promotion may have cost.
    public record LabPromotion(
            String leader, @JsonProperty("group") String brokerName, Optional<Promotion> outcome) {}
}
