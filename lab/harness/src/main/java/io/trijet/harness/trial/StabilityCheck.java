// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.workload.SendingApplication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Checks that a cluster keeps its leaders and serves its producers while it is short of a resource. Single-threaded.
///
/// The first minute is a grace period in which the cluster may adapt its timeouts.
record StabilityCheck(TemporaryCluster cluster, SendingApplication producers) {
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(1);
    private static final long CHANGES_PER_MINUTE = 2;

    /// Observes the cluster for `time`, and returns the violations found. Writes the measurements to `runLog`.
    List<String> check(Duration time, RunLog runLog) throws InterruptedException {
        long rejectedBefore = producers.failedCount();
        long began = termSum();
        Thread.sleep(GRACE_PERIOD);
        long opened = termSum();
        long from = System.nanoTime();
        Thread.sleep(time.minus(GRACE_PERIOD));
        long changes = termSum() - opened;
        double minutes = (System.nanoTime() - from) / (double) TimeUnit.MINUTES.toNanos(1);
        long rejected = producers.failedCount() - rejectedBefore;
        runLog.note(String.format(
                "new terms: %d in the first minute, %d in the following %.1f minutes; sends not acknowledged: %d",
                opened - began, changes, minutes, rejected));
        var violations = new ArrayList<String>();
        if (changes > Math.ceil(CHANGES_PER_MINUTE * minutes))
            violations.add(changes + " new terms in the " + Math.round(minutes * 60) + " s after the first minute");
        if (rejected > 0) violations.add(rejected + " sends were not acknowledged");
        return violations;
    }

    private long termSum() throws InterruptedException {
        cluster.leaders().all();
        return cluster.termLeaders().termSum();
    }
}
