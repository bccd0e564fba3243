// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.trijet.consensus.Situation.Action;
import io.trijet.consensus.Situation.Bounds;
import io.trijet.consensus.Situation.DiskBounds;
import io.trijet.consensus.Situation.Milestone;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Tries every order of retention, snapshots, wiped disks and restored copies among three members, until there is no
/// new state. `ModelSnapshots` lists the invariants that these add to `Invariants`.
final class SnapshotExplorerTest {
    private static final int MAX_STATES = Integer.getInteger("explorer.states", 60_000);
    private static final int ONLY_THE_FIRST = 0b001;

    /// Member 0 leads, and member 1 has its first record.
    private static final List<Action> ELECTED =
            List.of(new Action.Elect(0, 0b110), new Action.Flush(0), new Action.Ship(0, 1, 1, false));

    /// All members know that three records are committed.
    private static final List<Action> IN_SYNC = then(
            ELECTED,
            new Action.Append(0),
            new Action.Append(0),
            new Action.Flush(0),
            new Action.Ship(0, 1, 3, false),
            new Action.Ship(0, 2, 3, false));

    /// Four records are committed, and member 2 has the first two.
    private static final List<Action> BEHIND = then(
            ELECTED,
            new Action.Append(0),
            new Action.Flush(0),
            new Action.Ship(0, 1, 2, false),
            new Action.Ship(0, 2, 2, false),
            new Action.Append(0),
            new Action.Append(0),
            new Action.Flush(0),
            new Action.Ship(0, 1, 4, false));

    /// Member 0 has begun a change of voters that nobody else has received, and member 1 is elected without it.
    private static final List<Action> DEPOSED =
            then(ELECTED, new Action.Change(0, ONLY_THE_FIRST), new Action.Flush(0), new Action.Elect(1, 0b100));

    private static List<Action> then(List<Action> first, Action... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }

    @Test
    void a_snapshot_violates_no_invariant_when_its_receiver_returns_with_another_disk() {
        var explored = exploreAll(IN_SYNC, bounds(1, 3, new DiskBounds(2, 1, 2)));
        assertThat(explored.reached)
                .contains(Milestone.LOG_REPLACED, Milestone.STATE_REPLACED, Milestone.SNAPSHOT_REJECTED)
                .contains(Milestone.DISK_RETURNED, Milestone.OLDER_COPY, Milestone.CURRENT_COPY);
    }

    @Test
    void a_snapshot_leaves_no_uncommitted_change_of_voters_behind() {
        var explored = exploreAll(DEPOSED, bounds(2, 3, new DiskBounds(1, 1, 0)));
        assertThat(explored.reached).contains(Milestone.CHANGE_REVERTED);
    }

    @Test
    void a_disk_that_has_lost_records_counts_for_nothing_until_it_is_admitted() {
        var explored = exploreAll(ELECTED, bounds(1, 3, new DiskBounds(0, 0, 1)));
        assertThat(explored.reached).contains(Milestone.OLDER_COPY, Milestone.DISK_ADMITTED);
    }

    /// Larger bounds, which are explored to a depth and not to their end.
    static Stream<Arguments> largerBounds() {
        return Stream.of(
                arguments(IN_SYNC, bounds(1, 4, new DiskBounds(3, 2, 3))),
                arguments(IN_SYNC, bounds(2, 4, new DiskBounds(1, 1, 1))),
                arguments(BEHIND, bounds(1, 4, new DiskBounds(2, 1, 2))),
                arguments(ELECTED, bounds(1, 3, new DiskBounds(2, 1, 2))),
                arguments(ELECTED, bounds(2, 3, new DiskBounds(0, 0, 1))),
                arguments(DEPOSED, bounds(2, 3, new DiskBounds(1, 1, 1))),
                arguments(DEPOSED, bounds(3, 4, new DiskBounds(1, 1, 0))));
    }

    @ParameterizedTest
    @MethodSource("largerBounds")
    @Tag("long")
    void more_elections_and_faults_violate_no_invariant(List<Action> beginning, Bounds bounds) {
        assertThat(Exploration.of(beginning, bounds, MAX_STATES).reached).isNotEmpty();
    }

    private static Bounds bounds(int terms, int records, DiskBounds disks) {
        return new Bounds(3, 3, List.of(), terms, records, 0, true, disks);
    }

    private static Exploration exploreAll(List<Action> beginning, Bounds bounds) {
        var explored = Exploration.of(beginning, bounds, MAX_STATES);
        assertThat(explored.isComplete).as("every state was explored").isTrue();
        return explored;
    }
}
