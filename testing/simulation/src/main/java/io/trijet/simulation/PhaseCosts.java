// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.io.PrintStream;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/// CPU time, events and virtual time that one or many runs spent in each phase. Not thread-safe.
final class PhaseCosts {
    /// The phases of a run in their order. A run with mirrors is one phase.
    enum Phase {
        FORM,
        FAULTS,
        RECOVER,
        SETTLE,
        JUDGE,
        RESTORE,
        IDLE_LOG,
        MIRROR,
        /// A whole `ScenarioRun`.
        SCENARIO
    }

    record Cost(long cpuNanos, long events, long virtualNanos) {
        static final Cost NONE = new Cost(0, 0, 0);

        Cost plus(Cost other) {
            return new Cost(cpuNanos + other.cpuNanos, events + other.events, virtualNanos + other.virtualNanos);
        }

        Cost minus(Cost other) {
            return new Cost(cpuNanos - other.cpuNanos, events - other.events, virtualNanos - other.virtualNanos);
        }
    }

    private final Map<Phase, Cost> costs = new EnumMap<>(Phase.class);
    private Phase current = Phase.FORM;
    private Cost charged = Cost.NONE;

    /// Ends the current phase and starts the next. `total` is the cost of the run so far.
    void begin(Phase next, Cost total) {
        end(total);
        current = next;
    }

    void end(Cost total) {
        costs.merge(current, total.minus(charged), Cost::plus);
        charged = total;
    }

    void add(PhaseCosts other) {
        other.costs.forEach((phase, cost) -> costs.merge(phase, cost, Cost::plus));
    }

    /// Prints the cost of each phase. CPU time covers only the runs' own threads, not the JIT compiler or the
    /// garbage collector.
    void print(PrintStream out) {
        costs.forEach((phase, cost) -> out.printf(
                Locale.ROOT,
                "phase %-8s %,9.1f CPU s %,14d events %,11d virtual s%n",
                phase,
                (double) cost.cpuNanos / RunPlan.SECOND,
                cost.events,
                cost.virtualNanos / RunPlan.SECOND));
    }
}
