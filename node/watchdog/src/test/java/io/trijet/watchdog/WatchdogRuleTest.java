// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verdicts on hung nodes. Each row is a run of probes, 300 ms apart, and the verdicts on them.
final class WatchdogRuleTest {
    private static final long STEP_NANOS = 300_000_000L;
    private static final long SECOND_NANOS = 1_000_000_000L;

    private static WatchdogRule rule(int settledProbes) {
        return new WatchdogRule(
                new WatchdogRule.Limits(3, settledProbes, 30, 100, Duration.ofMinutes(1), Duration.ofSeconds(10)));
    }

    @ParameterizedTest
    @CsvSource({"0, 1000, false", "1, 29, false", "1, 30, true", "9, 29, false", "10, 2, false", "10, 3, true"})
    void a_node_that_has_just_started_is_given_more_time(int answers, int misses, boolean isKilled) {
        var rule = rule(10);
        long now = 0;
        for (int i = 0; i < answers; i++) rule.mustKill("n0", Probe.ANSWERED, ++now);
        boolean wasKilled = false;
        for (int i = 0; i < misses; i++) wasKilled |= rule.mustKill("n0", Probe.MISSED, ++now);
        assertThat(wasKilled).isEqualTo(isKilled);
    }

    /// Both nodes have answered before. Per probe: `a0` node n0 answered, `m0` it missed, `s0` it waited for a
    /// processor, `l0` it missed in a round that tells nothing, `f0` n0 is another process now; `+10` lets
    /// 10 s pass. A verdict for each but the passing of time: `K` must be put down, `-` not.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a0 a0 a0 a0 | ----",
                "m0 m0 m0 | --K",
                "m0 m0 a0 m0 m0 m0 | -----K",
                "m0 m0 l0 m0 m0 m0 | -----K",
                "m0 s0 s0 s0 s0 m0 a0 | -------",
                "m0 s0 m0 s0 s0 m0 | -----K",
                "l0 l0 l0 l0 l0 | -----",
                "m0 m0 f0 m0 m0 m0 | ------",
                "m0 m0 f0 a0 m0 m0 m0 | ------K",
                "m0 m0 m0 a0 m0 m0 m0 m0 | --K-----",
                "m0 m0 m0 a0 +59 m0 m0 | --K---",
                "m0 m0 m0 a0 +59 m0 m0 m0 m0 | --K---K-",
                "m0 m0 m0 m1 m1 m1 | --K---",
                "m0 m0 m0 +9 m1 m1 m1 m1 m1 | --K---K-",
                "m0 m0 m0 +10 m1 m1 m1 | --K--K",
                "m0 m1 m0 m1 m0 m1 | ----K-",
            })
    void a_node_is_killed_after_three_missed_probes_and_kills_are_limited(String probes, String verdicts) {
        var rule = rule(1);
        rule.mustKill("n0", Probe.ANSWERED, 0);
        rule.mustKill("n1", Probe.ANSWERED, 0);
        var said = new StringBuilder();
        long now = 0;
        for (var probe : probes.split(" ", -1)) {
            if (probe.startsWith("+")) {
                now += Long.parseLong(probe.substring(1)) * SECOND_NANOS;
                continue;
            }
            now += STEP_NANOS;
            said.append(verdict(rule, probe.charAt(0), "n" + probe.substring(1), now));
        }
        assertThat(said).hasToString(verdicts);
    }

    @Test
    void a_starved_node_is_killed_after_half_a_minute_without_a_response() {
        var rule = rule(1);
        rule.mustKill("n0", Probe.ANSWERED, 0);
        for (int probes = 1; probes < 100; probes++)
            assertThat(rule.mustKill("n0", Probe.STARVED, probes)).isFalse();
        assertThat(rule.mustKill("n0", Probe.STARVED, 100)).isTrue();
    }

    private static char verdict(WatchdogRule rule, char what, String node, long now) {
        if (what == 'f') {
            rule.forget(node);
            return '-';
        }
        var probe = switch (what) {
            case 'a' -> Probe.ANSWERED;
            case 'm' -> Probe.MISSED;
            case 's' -> Probe.STARVED;
            case 'l' -> Probe.TELLS_NOTHING;
            default -> throw new IllegalArgumentException("no such probe: " + what);
        };
        return rule.mustKill(node, probe, now) ? 'K' : '-';
    }
}
