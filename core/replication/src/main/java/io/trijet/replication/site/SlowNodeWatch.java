// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import io.trijet.environment.Environment;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.detector.FailureDetector;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures this node, compares it with the others, and makes it yield all leadership while it is slow.
///
/// Owned by the lane `node`; `fsynced` and `warning` may be called from any thread.
final class SlowNodeWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SlowNodeWatch.class);
    private static final String SOURCE = "slow node";

    /// After this many rounds without an fsync, the disk's latency counts as unknown.
    private static final int IDLE_ROUNDS = 20;

    private final FailureDetector detector;
    private final Environment environment;
    private final AtomicLong fsyncedNanos = new AtomicLong();
    private final AtomicLong fsyncedCount = new AtomicLong();
    private final RecentDurations disk = new RecentDurations();
    private final RecentDurations loop = new RecentDurations();
    private final SlowVerdict verdict = new SlowVerdict();
    private long longestLagNanos;
    private int idleRounds;
    private long costNanos = RecentDurations.UNKNOWN;
    private volatile Optional<String> warning = Optional.empty();

    SlowNodeWatch(FailureDetector detector, Environment environment) {
        this.detector = detector;
        this.environment = environment;
        environment.meter().set(ReplicationMetric.NODE_SLOW, 0);
    }

    void fsynced(long nanos) {
        fsyncedNanos.addAndGet(nanos);
        fsyncedCount.incrementAndGet();
    }

    /// Records the delay with which an event loop timer fired.
    void lagged(long nanos) {
        longestLagNanos = Math.max(longestLagNanos, nanos);
    }

    Optional<String> warning() {
        return warning;
    }

    PeerReport.Standing standing(String zone) {
        return new PeerReport.Standing(disk.median(), costNanos, verdict.state() != SlowVerdict.State.FIT, zone);
    }

    /// Ends a round of measurements, and decides whether this node is slow.
    void evaluate(List<PeerReports.Received> received, SiteSettings settings) {
        sample();
        int members = detector.all().size();
        var peers = received.stream().map(one -> peer(one, settings.zone())).toList();
        var reading = SlowRule.read(new SlowRule.Facts(disk.median(), loop.median(), peers, members));
        costNanos = reading.costNanos();
        long excused =
                received.stream().filter(one -> one.standing().isExcused()).count();
        var before = verdict.state();
        if (settings.yieldsWhenSlow())
            verdict.next(
                    reading, 2 * (excused + 1) >= members, environment.clock().nanos());
        else verdict.forget();
        warning = warningFor(reading);
        if (verdict.state() != before) announce();
        environment
                .meter()
                .set(
                        ReplicationMetric.NODE_SLOW,
                        verdict.state() == SlowVerdict.State.SLOW
                                ? verdict.cause().number()
                                : 0);
    }

    private void sample() {
        loop.add(longestLagNanos);
        longestLagNanos = 0;
        long count = fsyncedCount.getAndSet(0);
        idleRounds = count == 0 ? Math.min(idleRounds + 1, IDLE_ROUNDS) : 0;
        if (count > 0) disk.add(fsyncedNanos.getAndSet(0) / count);
        else if (idleRounds == IDLE_ROUNDS) disk.clear();
    }

    /// Converts a report for `SlowRule`. Subtracts the baseline round-trip time to another zone, which does not
    /// indicate slowness.
    private static SlowRule.Peer peer(PeerReports.Received received, String ownZone) {
        var reported = received.standing();
        boolean isFar = !ownZone.isEmpty()
                && !reported.zone().isEmpty()
                && !reported.zone().equals(ownZone);
        long trip = isFar && received.tripNanos() != RecentDurations.UNKNOWN
                ? received.tripNanos() - received.shortestTripNanos()
                : received.tripNanos();
        return new SlowRule.Peer(trip, reported.diskNanos(), reported.costNanos());
    }

    private Optional<String> warningFor(SlowRule.Reading reading) {
        return switch (verdict.state()) {
            case FIT -> Optional.empty();
            case SLOW ->
                reading.cause().isEmpty()
                        ? warning
                        : Optional.of("this node yields all leadership because " + verdict.cause()
                                + ": a commit would take " + reading.costNanos() / 1_000_000 + " ms here, and "
                                + reading.usualNanos() / 1_000_000 + " ms on most nodes");
            case RESTING ->
                Optional.of("this node was slow, and may lead again in "
                        + (verdict.coolDownLeftNanos(environment.clock().nanos()) / 1_000_000_000 + 1) + " s");
        };
    }

    private void announce() {
        var state = verdict.state();
        if (state == SlowVerdict.State.SLOW) {
            environment.meter().add(ReplicationMetric.JUDGED_SLOW, 1);
            LOG.warn("state={} why=\"{}\"", state, warning.orElseThrow());
        } else LOG.info("state={} why=\"{}\"", state, warning.orElse("this node is no longer slow, and may lead"));
        detector.yieldWhile(
                SOURCE,
                switch (state) {
                    case FIT -> Optional.empty();
                    case SLOW -> Optional.of(verdict.cause().toString());
                    case RESTING -> Optional.of("it was slow recently");
                });
    }
}
