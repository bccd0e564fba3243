// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// What a run did to the cluster and to the applications, and when. Times are those of `LedgerEntry`. Single-threaded.
public final class RunTimeline {
    private final List<Period> periods = new ArrayList<>();
    private final List<Restart> restarts = new ArrayList<>();
    private final List<NewQueues> newQueues = new ArrayList<>();
    private final List<Absence> absences = new ArrayList<>();

    /// What happens during a period, which decides how long a message may wait.
    public enum Nature {
        /// An operator's action, a deployment, or nothing at all.
        PLANNED(Duration.ofSeconds(3)),
        /// A node or a link fails.
        CLUSTER_FAULT(Duration.ofSeconds(10)),
        /// An application's process dies.
        CLIENT_FAULT(Duration.ofSeconds(10)),
        /// A planned action at a feature level for which no delay is promised. The limit is the time after which a
        /// message counts as lost.
        UNPROMISED(Duration.ofSeconds(65));

        /// The feature level that the promise of `docs/failover.md` needs.
        private static final int PROMISED_FROM_LEVEL = 6;

        private final Duration limit;

        Nature(Duration limit) {
            this.limit = limit;
        }

        public static Nature ofPlannedActionAt(int featureLevel) {
            return featureLevel < PROMISED_FROM_LEVEL ? UNPROMISED : PLANNED;
        }

        public long limitMicros() {
            return TimeUnit.MICROSECONDS.convert(limit);
        }
    }

    /// The time from the beginning of one event to that of the next.
    public record Period(String name, Nature nature, long fromMicros) {}

    /// An application's process was stopped, or killed if `isCrash`, to be started again.
    public record Restart(String instance, Set<String> roles, boolean isCrash, long micros) {}

    /// A topic was created, or got more queues.
    public record NewQueues(String topic, long micros) {}

    /// Groups had queues for which none of their processes was running with a subscription to the topic.
    public record Absence(Set<String> roles, long fromMicros, long toMicros) {}

    /// Begins a period, and ends the previous one. Delays before the first period are not judged.
    public void add(Period period) {
        periods.add(period);
    }

    public void add(Restart restart) {
        restarts.add(restart);
    }

    public void add(NewQueues change) {
        newQueues.add(change);
    }

    public void add(Absence absence) {
        absences.add(absence);
    }

    public List<Period> periods() {
        return Collections.unmodifiableList(periods);
    }

    List<Restart> restarts() {
        return restarts;
    }

    List<NewQueues> newQueues() {
        return newQueues;
    }

    List<Absence> absences() {
        return absences;
    }

    /// Returns whether the first period had begun at the given time.
    boolean hasBegun(long micros) {
        return !periods.isEmpty() && periods.getFirst().fromMicros <= micros;
    }

    /// Returns the period that answers for a wait: a fault during the wait's first 3 s, or else the last period that
    /// began by then. A message that had waited longer was late before a later period began.
    Optional<Period> periodOf(long fromMicros, long toMicros) {
        long until = Math.min(toMicros, fromMicros + Nature.PLANNED.limitMicros());
        Period found = null;
        for (var period : periods) {
            if (period.fromMicros > Math.max(fromMicros, until)) break;
            boolean followsFault = found != null && found.nature != Nature.PLANNED && period.fromMicros > fromMicros;
            if (!followsFault || period.nature != Nature.PLANNED) found = period;
        }
        return Optional.ofNullable(found);
    }
}
