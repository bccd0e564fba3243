// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.function.Consumer;

/// A log must not begin after the start position that a leader logged, and that position must follow from the
/// limits that the cluster had. A message missing because it lies before the start was therefore deleted correctly.
final class RetentionKeepsItsLimits implements Check {
    /// The factor applied to the retention time to tolerate clock drift.
    private static final double SLACK = 0.999;

    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        if (!evidence.guarantee().acknowledgedSurvives()) return;
        for (var replica : evidence.replicas()) {
            replica.starts().forEach((broker, start) -> {
                long logged = evidence.loggedStart(broker);
                if (start > logged)
                    violated.accept("the log of " + broker + " on " + replica.node() + " begins at " + start
                            + ", but the last start that was logged is " + logged);
            });
            for (var logged : replica.loggedStarts()) checkLogged(evidence, replica, logged, violated);
        }
        // Also check the sampled starts, because the final logs contain only the last few log start records.
        evidence.growth()
                .starts()
                .forEach((broker, starts) -> starts.forEach((start, nanos) -> {
                    if (!wasDue(evidence, broker, start, evidence.growth().endBy(broker, nanos), nanos))
                        violated.accept("start " + start + " of " + broker + ", seen at " + nanos
                                + " ns, does not follow from " + evidence.allowance());
                }));
    }

    private static void checkLogged(
            RunEvidence evidence,
            ReplicaContents replica,
            ReplicaContents.LoggedStart logged,
            Consumer<String> violated) {
        var allowance = evidence.allowance();
        boolean isWhole = logged.start() % allowance.segmentBytes() == 0 && logged.start() <= logged.position();
        long decided = evidence.growth().notAfter(logged.broker(), logged.term(), logged.position());
        if (isWhole && wasDue(evidence, logged.broker(), logged.start(), logged.position(), decided)) return;
        violated.accept("start " + logged.start() + " of " + logged.broker() + ", logged at " + logged.position()
                + " and found on " + replica.node() + ", does not follow from " + allowance);
    }

    /// Returns true if the segment before `start` was eligible for deletion at some time up to `nanos`, given that
    /// the log ended at or before `end`.
    private static boolean wasDue(RunEvidence evidence, String broker, long start, long end, long nanos) {
        var growth = evidence.growth();
        long lastDeleted = start - evidence.allowance().segmentBytes();
        long full = growth.notBefore(broker, start);
        for (var period : evidence.allowance().periods()) {
            if (period.fromNanos() > nanos) continue;
            long until = Math.min(nanos, period.untilNanos());
            boolean isTooLarge = Math.min(end, growth.endBy(broker, until)) - lastDeleted > period.maxBytes();
            boolean isTooOld = period.keepNanos() != Long.MAX_VALUE && until - full > period.keepNanos() * SLACK;
            if (isTooLarge || isTooOld) return true;
        }
        return false;
    }
}
