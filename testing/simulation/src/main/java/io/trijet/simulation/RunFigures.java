// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.Locale;

/// Amount of simulated work of one or many runs.
///
/// - `events`: events in the virtual world.
/// - `acknowledged`: messages that were acknowledged.
/// - `elections`: terms that were started.
/// - `cuts`: log tails that were truncated because they diverged from another member's.
/// - `recoveries`: processes that started with the data of an earlier one.
record RunFigures(long events, long acknowledged, long elections, long cuts, long recoveries, long virtualNanos) {
    static final RunFigures NONE = new RunFigures(0, 0, 0, 0, 0, 0);

    private static final double MINUTE = 60.0 * RunPlan.SECOND;

    RunFigures plus(RunFigures other) {
        return new RunFigures(
                events + other.events,
                acknowledged + other.acknowledged,
                elections + other.elections,
                cuts + other.cuts,
                recoveries + other.recoveries,
                virtualNanos + other.virtualNanos);
    }

    /// Formats the figures as rates per CPU minute. `cpuNanos` is the CPU time of all runs.
    String perCpuMinute(long cpuNanos) {
        double minutes = Math.max(1, cpuNanos) / MINUTE;
        return String.format(
                Locale.ROOT,
                "per CPU minute: %,.0f events, %,.0f acknowledged messages, %,.0f elections,"
                        + " %,.0f truncations, %,.0f recoveries; %.1f CPU minutes for %.1f virtual hours",
                events / minutes,
                acknowledged / minutes,
                elections / minutes,
                cuts / minutes,
                recoveries / minutes,
                minutes,
                virtualNanos / MINUTE / 60);
    }
}
