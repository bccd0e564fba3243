// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerMessage;
import io.trijet.harness.ledger.LedgerReader;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Compares what `group describe` reports with the ledger, once the group has consumed everything that is due. Pure.
public record AccountJudge(ClientLedger ledger, RunTimeline timeline) {
    /// The time from a message's last failure until its dead letter is stored and its delivery has ended.
    private static final long DEAD_LETTER_MICROS = 3_000_000;
    /// How often a client tries one send.
    private static final int CLIENT_ATTEMPTS = 3;

    /// What `group describe` reports. `deadLetters` includes those that retention has deleted, and `dropped` counts all
    /// other drops. `causes` are its reasons why the group is behind.
    public record Described(long owed, long dropped, long deadLetters, List<String> causes) {}

    /// The counts that agree with the ledger. A send that was repeated may be stored once per attempt.
    private record Range(long min, long max) {
        boolean contains(long count) {
            return min <= count && count <= max;
        }

        @Override
        public String toString() {
            return min == max ? "" + min : min + " to " + max;
        }
    }

    /// Returns the differences as text, or empty if there are none.
    public Optional<String> differences(LedgerReader group, Described described) {
        var owed = owed(group);
        var dead = deadLetters(group);
        if (owed.contains(described.owed)
                && dead.contains(described.deadLetters)
                && described.dropped == 0
                && described.causes.isEmpty()) return Optional.empty();
        return Optional.of("group describe reports owed " + described.owed + ", dead letters " + described.deadLetters
                + ", dropped " + described.dropped + ", causes " + described.causes + "; the ledger has owed " + owed
                + ", dead letters " + dead + ", dropped 0");
    }

    /// Counts the messages that are not due yet, including those that the group's filter will skip.
    private Range owed(LedgerReader group) {
        var far = ledger.messages(group.role().topic()).stream()
                .filter(LedgerMessage::isFarDelayed)
                .toList();
        return new Range(
                far.stream().filter(message -> message.ack().isPresent()).count(),
                far.stream().mapToLong(this::maxCopies).sum());
    }

    /// Returns how often a message may be stored. A client repeats a send itself if a fault loses its response.
    private long maxCopies(LedgerMessage message) {
        long ackMicros = message.ack().map(LedgerEntry.Ack::micros).orElse(Long.MAX_VALUE);
        boolean meetsFault = faults().anyMatch(fault -> fault.fromMicros() <= ackMicros
                && message.begunMicros() <= fault.fromMicros() + fault.nature().limitMicros());
        return (long) message.attemptCount() * (meetsFault ? CLIENT_ATTEMPTS : 1);
    }

    private Stream<RunTimeline.Period> faults() {
        return timeline.periods().stream().filter(period -> period.nature() == RunTimeline.Nature.CLUSTER_FAULT);
    }

    /// Counts the messages whose last attempt has failed. A leader that fails just then may store a dead letter
    /// without ending the delivery, so that its successor stores another.
    private Range deadLetters(LedgerReader group) {
        var last = group.failures().stream()
                .filter(new LastFailures(timeline, group)::contains)
                .toList();
        return new Range(
                last.stream().map(LedgerEntry.Call::id).distinct().count(),
                last.size() + last.stream().filter(this::precedesFault).count());
    }

    private boolean precedesFault(LedgerEntry.Call call) {
        return faults().anyMatch(period -> Math.abs(period.fromMicros() - call.micros()) <= DEAD_LETTER_MICROS);
    }
}
