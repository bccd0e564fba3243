// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The warnings about an archive: one for each kind of operation that fails. Thread-safe; guarded by its monitor.
///
/// Only a success of the same kind clears a warning, since a storage that is full or read-only still serves reads. A
/// warning also ends when the node has stopped trying, as after a transfer of leadership.
final class ArchiveHealth {
    /// How long a warning remains after the last attempt. The alert `TrijetArchiveFails` uses the same window.
    static final Duration EXPIRY = Duration.ofMinutes(5);

    enum Operation {
        UPLOAD("uploads", "old messages stay on the nodes' disks"),
        READ("reads", "archived messages cannot be read"),
        DELETE("deletions", "expired objects stay in the archive");

        private final String plural;
        private final String consequence;

        Operation(String plural, String consequence) {
            this.plural = plural;
            this.consequence = consequence;
        }
    }

    private record Outage(Instant since, Instant last, String why) {}

    private final String place;
    private final Map<Operation, Outage> outages = new EnumMap<>(Operation.class);
    private final Map<Operation, Integer> runningCounts = new EnumMap<>(Operation.class);

    ArchiveHealth(String place) {
        this.place = place;
    }

    synchronized void began(Operation operation, Instant now) {
        expire(now);
        runningCounts.merge(operation, 1, Integer::sum);
    }

    synchronized void succeeded(Operation operation) {
        runningCounts.merge(operation, -1, Integer::sum);
        outages.remove(operation);
    }

    synchronized void failed(Operation operation, String why, Instant now) {
        runningCounts.merge(operation, -1, Integer::sum);
        outages.merge(operation, new Outage(now, now, why), (before, _) -> new Outage(before.since, now, why));
    }

    synchronized List<String> warnings(Instant now) {
        expire(now);
        return outages.entrySet().stream()
                .map(outage -> warning(outage.getKey(), outage.getValue(), now))
                .toList();
    }

    private void expire(Instant now) {
        outages.entrySet()
                .removeIf(outage -> runningCounts.getOrDefault(outage.getKey(), 0) == 0
                        && outage.getValue().last.plus(EXPIRY).isBefore(now));
    }

    private String warning(Operation operation, Outage outage, Instant now) {
        return "the archive " + place + " has been failing " + operation.plural + " for "
                + Duration.between(outage.since, now).toSeconds() + " s, so " + operation.consequence + ": "
                + outage.why;
    }
}
