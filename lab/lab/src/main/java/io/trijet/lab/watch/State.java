// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.api.answer.LabAnswers.LabNode;
import io.trijet.lab.watch.Samples.Sample;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The complete state: the JSON of `/v1/state`, field by field. Unknown values are null. `standStill` is a clause that
/// says why all nodes are stopped on purpose, and null otherwise.
public record State(
        long atMillis,
        @Nullable String mode,
        Verdict verdict,
        @JsonProperty("groups") List<Shard> shards,
        List<LabNode> nodes,
        @Nullable Sample sample,
        List<Fault> faults,
        @Nullable Failover lastFailover,
        Ledger ledger,
        @Nullable String standStill) {
    /// Health of the cluster, in one word for programs.
    public enum Level {
        HEALTHY,
        DEGRADED,
        DOWN,
        STARTING,
        IDLE;

        /// As it stands in the JSON.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Health of the cluster, in one sentence.
    public record Verdict(Level level, String text) {}

    /// One broker name. `leader` is null unless a node that answers now leads in the highest known term.
    public record Shard(
            @JsonProperty("group") String brokerName,
            String mode,
            @Nullable String leader,
            long term,
            long end,
            long safeEnd,
            @Nullable String preferred,
            boolean automaticFailover,
            List<Replica> replicas) {
        boolean isLed() {
            return leader != null;
        }

        /// How many of its replicas, the leader among them, are in sync.
        long inSync() {
            return replicas.stream().filter(Replica::inSync).count();
        }
    }

    /// One replica. `role` is empty while the node does not answer, or claims what another has.
    /// `ageMillis`: how old what the node said of itself is; null if it never said anything.
    public record Replica(
            String node,
            String role,
            @Nullable Long term,
            @Nullable Long end,
            @Nullable Long flushed,
            @Nullable Long safeEnd,
            @Nullable Long lagBytes,
            boolean inSync,
            @Nullable Long ageMillis) {}

    /// Fault that the lab injected and has not healed.
    public record Fault(
            String id,
            String kind,
            String node,
            @Nullable String peer,
            Map<String, Object> parameters,
            long sinceMillis,
            String text) {}

    /// Counts of the lab's sends. `acknowledged` is null until the ledger was read.
    /// `failed`: sends of this lab that were not acknowledged. `perSecond` is what the steady traffic is set to.
    public record Ledger(@Nullable Long acknowledged, long failed, boolean running, int perSecond) {}
}
