// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tries every order of the events around forced recoveries, within the bounds of each row, until there is no new
/// state. A violation names the actions that lead to it.
@Tag("long")
final class RecoveryExplorerTest {
    @ParameterizedTest
    @CsvSource({
        "3, false, 1, 1, 0, 1, loses; loses nothing; a tail is cut; voters grow",
        "3, true, 1, 1, 1, 0, known to lose nothing; loses",
        "3, false, 2, 1, 0, 0, rivals; a tail is cut",
        "5, true, 1, 0, 0, 0, loses nothing"
    })
    void no_order_of_events_violates_a_recovery_invariant(
            int members,
            boolean needsTwoZones,
            int recoveries,
            int appends,
            int elections,
            int changes,
            String reached) {
        var bounds = new RecoverySituation.Bounds(members, needsTwoZones, recoveries, appends, elections, changes);

        assertThat(explore(bounds)).contains(reached.split("; ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "3, false, 2, 0, 0, 1, rivals; voters grow; known to lose nothing",
        "3, false, 2, 0, 1, 0, rivals; a tail is cut",
        "3, true, 1, 1, 1, 1, known to lose nothing; loses; voters grow",
        "5, true, 1, 1, 0, 0, loses nothing; loses; a tail is cut"
    })
    void no_order_of_events_violates_a_recovery_invariant_within_wider_bounds(
            int members,
            boolean needsTwoZones,
            int recoveries,
            int appends,
            int elections,
            int changes,
            String reached) {
        no_order_of_events_violates_a_recovery_invariant(
                members, needsTwoZones, recoveries, appends, elections, changes, reached);
    }

    /// Returns what was met. States are replayed, since a core is not copied.
    private static Set<String> explore(RecoverySituation.Bounds bounds) {
        var met = new TreeSet<String>();
        var seen = new HashSet<Long>();
        var paths = new ArrayDeque<List<RecoverySituation.Action>>(List.of(List.of()));
        while (!paths.isEmpty()) {
            var path = paths.remove();
            for (var action : replay(bounds, path).actions()) {
                var longer = Stream.concat(path.stream(), Stream.of(action)).toList();
                var situation = replay(bounds, longer);
                met.addAll(situation.met);
                if (seen.add(situation.fingerprint())) paths.add(longer);
            }
        }
        System.out.printf("%s: all %,d states%n", bounds, seen.size());
        return met;
    }

    private static RecoverySituation replay(RecoverySituation.Bounds bounds, List<RecoverySituation.Action> path) {
        var situation = new RecoverySituation(bounds);
        try {
            path.forEach(situation::perform);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(e.getMessage() + ", after " + path, e);
        }
        return situation;
    }
}
