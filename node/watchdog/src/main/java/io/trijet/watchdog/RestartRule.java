// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.time.Duration;
import java.util.Set;

/// Decides whether and when a node that died is restarted. Pure.
///
/// Usually it is restarted at once, because its clients have one node fewer until then. The backoff grows if a node
/// dies repeatedly right after its start; eventually it is left to an operator.
public final class RestartRule {
    /// The base of the exit code of a process killed by a signal; the signal's number is added to it.
    public static final int ENDED_BY_SIGNAL = 128;

    static final int MAX_QUICK_DEATHS = 8;
    private static final Duration QUICK = Duration.ofSeconds(10);
    private static final Duration SHORTEST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofSeconds(10);
    /// Exit codes of a node that rejects its arguments, configuration or data. A restart would fail the same way.
    private static final Set<Integer> REJECTED = Set.of(2, 64, 77, 78);

    private RestartRule() {}

    /// Returns whether the node died soon enough after starting to count towards a crash loop.
    public static boolean isQuick(long livedNanos) {
        return livedNanos < QUICK.toNanos();
    }

    /// Returns whether the exit code means that the node rejected its arguments, configuration or data.
    public static boolean isRejection(int exitCode) {
        return REJECTED.contains(exitCode);
    }

    /// Returns whether the node should be restarted. `quickDeaths` is the number of consecutive runs that ended
    /// soon after starting.
    public static boolean mayRestart(int exitCode, int quickDeaths) {
        return !isRejection(exitCode) && quickDeaths < MAX_QUICK_DEATHS;
    }

    public static Duration pause(int quickDeaths) {
        var pause = SHORTEST.multipliedBy(1L << Math.min(quickDeaths, 10));
        return pause.compareTo(LONGEST) < 0 ? pause : LONGEST;
    }
}
