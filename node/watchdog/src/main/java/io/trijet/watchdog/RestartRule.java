// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.time.Duration;
import java.util.Set;

/// Decides whether and when a node that died is restarted. Pure.
///
/// Usually it is restarted at once, because its clients have one node fewer until then. The backoff grows if a node
/// dies repeatedly right after its start; eventually it is left to an operator.
public final class RestartRule {
    /// Exit codes above are this and the number of the signal that ended the process.
    public static final int ENDED_BY_SIGNAL = 128;

    static final int MAX_QUICK_DEATHS = 8;
    private static final Duration QUICK = Duration.ofSeconds(10);
    private static final Duration SHORTEST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofSeconds(10);
    /// Exit codes of a node that rejects its arguments, configuration or data. A restart would fail the same way.
    private static final Set<Integer> REJECTED = Set.of(2, 64, 77, 78);

    private RestartRule() {}

    /// True if the node lived so short a time that another start will hardly do better.
    public static boolean isQuick(long livedNanos) {
        return livedNanos < QUICK.toNanos();
    }

    /// True if the node rejected its arguments, configuration or data.
    public static boolean isRejection(int exitCode) {
        return REJECTED.contains(exitCode);
    }

    /// `quickDeaths` is the number of short lives in a row.
    public static boolean mayRestart(int exitCode, int quickDeaths) {
        return !isRejection(exitCode) && quickDeaths < MAX_QUICK_DEATHS;
    }

    public static Duration pause(int quickDeaths) {
        var pause = SHORTEST.multipliedBy(1L << Math.min(quickDeaths, 10));
        return pause.compareTo(LONGEST) < 0 ? pause : LONGEST;
    }
}
