// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.api.answer.ChangeAnswers.Promotion;
import java.util.List;
import java.util.Optional;

/// Responses of the lab that other programs read.
public final class LabAnswers {
    private LabAnswers() {}

    /// The response of `GET /v1/cluster`: the state of each node's process. `mode` is empty while there is no
    /// cluster.
    public record LabCluster(Optional<String> mode, List<LabNode> nodes) {}

    /// A node in the lab. `state` is the state of its process, or `drained` if it is running but out of service.
    /// `silentMillis` is 0 while the node responds, and otherwise the time since its last response or its start.
    /// `since` is when the process entered its state.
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

    /// The result of a promotion. `outcome` is the node's own report of the new term and the possible data loss.
    public record LabPromotion(
            String leader, @JsonProperty("group") String brokerName, Optional<Promotion> outcome) {}
}
