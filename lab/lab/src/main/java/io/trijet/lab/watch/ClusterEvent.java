// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An event in the cluster, with a human-readable description. `id` increases in the order in which the lab learned of
/// the events. `atMillis` is when it happened or, if it has a `durationMillis`, when it ended. `fault` is the id of the
/// fault that was injected or healed.
public record ClusterEvent(
        long id,
        long atMillis,
        Kind kind,
        @JsonProperty("group") @Nullable String brokerName,
        @Nullable String node,
        @Nullable Long term,
        @Nullable Long durationMillis,
        @Nullable String fault,
        String text) {
    /// Kind of event.
    public enum Kind {
        ELECTED,
        STEPPED_DOWN,
        VOTED,
        SAFE,
        LEADERLESS,
        FOLLOWS,
        JOINED,
        LEFT,
        KILLED,
        PAUSED,
        RESUMED,
        STARTED,
        STOPPED,
        CRASHED,
        SILENT,
        ANSWERS,
        FAULT,
        HEALED,
        TRANSFER,
        PROMOTED,
        DRAINED,
        CUT,
        VERIFIED,
        OUTAGE,
        SEND_FAILED;

        /// As it stands in the JSON.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// One that nobody has numbered yet. `where` is what it concerns; `durationMillis` is 0 for what took no time,
    /// and `fault` empty for what is none.
    public record Draft(long atMillis, Kind kind, Part where, long durationMillis, String fault, String text) {
        /// Of one node as a whole.
        public static Draft ofNode(long atMillis, Kind kind, String node, String text) {
            return new Draft(atMillis, kind, new Part("", node, 0), 0, "", text);
        }

        /// Of one node in one shard.
        public static Draft inShard(long atMillis, Kind kind, Part where, String text) {
            return new Draft(atMillis, kind, where, 0, "", text);
        }

        /// Of a fault that was injected or healed.
        public static Draft ofFault(long atMillis, Kind kind, State.Fault fault, String text) {
            return new Draft(atMillis, kind, new Part("", fault.node(), 0), 0, fault.id(), text);
        }

        /// Of the cluster.
        public static Draft ofAll(long atMillis, Kind kind, String text) {
            return new Draft(atMillis, kind, new Part("", "", 0), 0, "", text);
        }

        /// It took so long, and ended at its time.
        public Draft lasting(long millis) {
            return new Draft(atMillis, kind, where, millis, fault, text);
        }

        String node() {
            return where.node();
        }

        ClusterEvent numbered(long id) {
            return new ClusterEvent(
                    id,
                    atMillis,
                    kind,
                    where.brokerName().isEmpty() ? null : where.brokerName(),
                    where.node().isEmpty() ? null : where.node(),
                    where.term() == 0 ? null : where.term(),
                    durationMillis == 0 ? null : durationMillis,
                    fault.isEmpty() ? null : fault,
                    text);
        }
    }

    /// A node's part in a shard; empty and 0 for what is not known or not meant.
    public record Part(@JsonProperty("group") String brokerName, String node, long term) {}
}
