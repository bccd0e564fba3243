// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// The edits of one topic, group, user or scope of settings, the states that nodes showed, and the checks on them.
///
/// In every run, all broker names have the same state, and each value comes from an edit that names it and was not
/// rejected. Unless the run allows data loss, the history is also linearizable: one order of all acknowledged edits,
/// and of any with unknown outcomes, produces every state that was shown and meets every expected state.
public final class EditHistory {
    static final String ATOMIC = "an edit changes all broker names or none";
    static final String NAMED = "a setting changes only if an edit names it";
    static final String REJECTED = "a rejected edit changes nothing";
    static final String STALE = "an edit with a stale expected state is not applied";
    static final String KEPT = "acknowledged settings stay until an edit names them";

    /// The outcome of an edit as its operator knows it.
    public enum Outcome {
        ACKNOWLEDGED,
        REJECTED,
        UNKNOWN
    }

    /// One request to apply an edit. `expected` is the state that its preview showed, if the edit is conditional.
    public record Attempt(
            ModelEdit edit, Optional<Map<String, String>> expected, long startNanos, long endNanos, Outcome outcome) {}

    private final String resource;
    private final Consumer<Violation> violated;
    private final List<Attempt> attempts = new ArrayList<>();

    /// The time at which each state was first shown.
    private final Map<Map<String, String>, Long> shown = new LinkedHashMap<>();

    private final List<Linearization.Operation<Map<String, String>>> currentReads = new ArrayList<>();

    public EditHistory(String resource, Consumer<Violation> violated) {
        this.resource = resource;
        this.violated = violated;
    }

    public void add(Attempt attempt) {
        attempts.add(attempt);
    }

    public long unknownCount() {
        return attempts.stream()
                .filter(attempt -> attempt.outcome == Outcome.UNKNOWN)
                .count();
    }

    /// Records the committed state of each broker name on one node, which may lag by any amount.
    public void observe(List<Map<String, String>> byBroker, long nanos) {
        if (Set.copyOf(byBroker).size() > 1) report(ATOMIC, byBroker + " at " + nanos + " ns");
        shown.putIfAbsent(byBroker.getFirst(), nanos);
    }

    /// Records the state of each broker name on a node that has caught up.
    public void observeCurrent(List<Map<String, String>> byBroker, long nanos) {
        observe(byBroker, nanos);
        currentReads.add(read(byBroker.getFirst(), nanos, nanos));
    }

    /// Checks the history once every attempt has been added, and reports the most specific violation.
    public void check(Guarantee guarantee) {
        for (var state : shown.entrySet())
            for (var setting : state.getKey().entrySet()) if (!checkWriter(setting, state.getValue())) return;
        if (!guarantee.acknowledgedSurvives()) return;
        firstUnexplained(guarantee, true)
                .ifPresent(what -> report(firstUnexplained(guarantee, false).isEmpty() ? STALE : KEPT, what));
    }

    private boolean checkWriter(Map.Entry<String, String> setting, long nanos) {
        var writers = attempts.stream()
                .filter(attempt -> attempt.startNanos <= nanos && attempt.edit.writes(setting))
                .toList();
        if (writers.stream().anyMatch(attempt -> attempt.outcome != Outcome.REJECTED)) return true;
        report(writers.isEmpty() ? NAMED : REJECTED, setting + " at " + nanos + " ns");
        return false;
    }

    private Optional<String> firstUnexplained(Guarantee guarantee, boolean checksExpected) {
        var operations = new ArrayList<>(currentReads);
        shown.forEach((state, nanos) -> operations.add(read(state, Long.MIN_VALUE, nanos)));
        for (var attempt : attempts) {
            if (attempt.outcome == Outcome.REJECTED) continue;
            boolean mayBeSkipped = !guarantee.equals(Guarantee.ELECTED) && wasInEffectEarlier(attempt);
            operations.add(write(attempt, attempt.expected.filter(_ -> checksExpected), mayBeSkipped));
        }
        return new Linearization<>(operations).firstUnexplained(Map.of());
    }

    /// Returns whether an earlier state already had the edit's result. Without elections, a replaced leader may
    /// still have that state, and acknowledges the edit without writing a record.
    private boolean wasInEffectEarlier(Attempt attempt) {
        return shown.entrySet().stream()
                .anyMatch(state -> state.getValue() <= attempt.startNanos && attempt.edit.isInEffect(state.getKey()));
    }

    private static Linearization.Operation<Map<String, String>> read(
            Map<String, String> seen, long startNanos, long endNanos) {
        return new Linearization.Operation<>(
                startNanos,
                endNanos,
                true,
                state -> state.equals(seen) ? List.of(state) : List.of(),
                "the state " + seen);
    }

    /// Models an attempt. An edit that is already in effect succeeds whatever it expects, so that it can be
    /// repeated.
    private static Linearization.Operation<Map<String, String>> write(
            Attempt attempt, Optional<Map<String, String>> expected, boolean mayBeSkipped) {
        return new Linearization.Operation<>(
                attempt.startNanos,
                attempt.outcome == Outcome.UNKNOWN ? Linearization.NEVER : attempt.endNanos,
                false,
                state -> {
                    var results = new ArrayList<Map<String, String>>();
                    var next = attempt.edit.applyTo(state);
                    if (!next.equals(state) && expected.orElse(state).equals(state)) results.add(next);
                    if (mayBeSkipped || attempt.edit.isInEffect(state)) results.add(state);
                    return results;
                },
                attempt.edit + expected.map(state -> " expecting " + state).orElse(""));
    }

    private void report(String check, String what) {
        violated.accept(new Violation(check, resource + ": " + what));
    }
}
