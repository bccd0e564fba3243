// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.cluster.ClusterMode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The violation counts of the checks, with the first few examples of each. Owned by one `HistoryChecker` until it is
/// returned.
public final class Findings {
    private static final int MAX_EXAMPLES = 5;

    private final Map<ViolationKind, Long> counts = new EnumMap<>(ViolationKind.class);
    private final Map<ViolationKind, List<String>> examples = new EnumMap<>(ViolationKind.class);

    void add(ViolationKind check, String what) {
        counts.merge(check, 1L, Long::sum);
        var named = examples.computeIfAbsent(check, _ -> new ArrayList<>());
        if (named.size() < MAX_EXAMPLES) named.add(what);
    }

    public long count(ViolationKind check) {
        return counts.getOrDefault(check, 0L);
    }

    /// Returns the first few examples of each kind of violation that occurred.
    public Map<ViolationKind, List<String>> examples() {
        return Map.copyOf(examples);
    }

    /// Returns the count of each kind of violation that occurred.
    public Map<ViolationKind, Long> counts() {
        return new EnumMap<>(counts.isEmpty() ? new EnumMap<>(ViolationKind.class) : counts);
    }

    /// The guarantee of a replication mode, expressed as the violations that it allows.
    ///
    /// Mode `raft` allows none. Mode `async` acknowledges before replicating, so a promotion may lose messages,
    /// even consumed ones. Mode `sync` loses no acknowledged message, but a promotion may lose the consumer offsets
    /// that the old master stored while it had no replica.
    public record Guarantee(Set<ViolationKind> allowed, String text) {
        private static final Set<ViolationKind> LOST_WITH_THE_MASTER = EnumSet.of(
                ViolationKind.LOST,
                ViolationKind.MISPLACED,
                ViolationKind.FOUNDED_AND_GONE,
                ViolationKind.UNSTABLE_READS,
                ViolationKind.ENDS_WENT_BACK,
                ViolationKind.OFFSETS_WENT_BACK,
                ViolationKind.GAPS,
                ViolationKind.NEVER_ASKED);

        /// Returns the guarantee that applies to a run. `isMasterReplaced` means that an operator promoted
        /// another node or that the master's disk was replaced; `wasMasterAlone`, that a master was observed
        /// without a replica.
        public static Guarantee of(ClusterMode mode, boolean isMasterReplaced, boolean wasMasterAlone) {
            if (mode == ClusterMode.ASYNC && isMasterReplaced)
                return new Guarantee(LOST_WITH_THE_MASTER, "loss of what only the replaced master had");
            if (mode == ClusterMode.SYNC && isMasterReplaced && wasMasterAlone)
                return new Guarantee(
                        Set.of(ViolationKind.OFFSETS_WENT_BACK),
                        "loss of consumer offsets reported by a master without a replica");
            return new Guarantee(Set.of(), "nothing");
        }

        public boolean isKept(Findings findings) {
            return allowed.containsAll(findings.counts().keySet());
        }
    }
}
