// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tries everything that can happen to three members, breadth first, until there is nothing new or enough was
/// seen.
///
/// Besides from the very beginning it begins where trouble is near, so that few actions are spent on getting
/// there. `-Dexplorer.states=…` goes deeper than the default. A violation names the actions that lead to it.
final class ExplorerTest {
    private static final int STATES = Integer.getInteger("explorer.states", 8_000);

    /// Initial situation of an exploration.
    enum InitialState {
        NOTHING,
        ONE_LEADER,
        A_LEADER_BEHIND_ANOTHERS_BACK,
        FIGURE_8,
        AN_ACKNOWLEDGEMENT_FROM_ANOTHER_LIFE;

        List<Situation.Action> actions() {
            var flush0 = new Situation.Action.Flush(0);
            return switch (this) {
                case NOTHING -> List.of();
                case ONE_LEADER -> List.of(elect(0, 1, 2), flush0);
                case A_LEADER_BEHIND_ANOTHERS_BACK -> List.of(elect(0, 1), flush0, elect(1, 2));
                case FIGURE_8 -> List.of(elect(0, 1), flush0, elect(1, 2), new Situation.Action.Flush(1), elect(0, 2));
                case AN_ACKNOWLEDGEMENT_FROM_ANOTHER_LIFE ->
                    List.of(
                            elect(0, 1),
                            new Situation.Action.Append(0),
                            new Situation.Action.Ship(0, 1, 2, true),
                            new Situation.Action.Crash(0),
                            elect(2, 0),
                            elect(2, 0),
                            new Situation.Action.Ship(2, 0, 1, false),
                            elect(0, 2));
            };
        }

        private static Situation.Action elect(int member, int... voters) {
            return new Situation.Action.Elect(
                    member, IntStream.of(voters).map(voter -> 1 << voter).sum());
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void no_invariant_is_violated_when_messages_are_explored_one_by_one(InitialState beginning) {
        var explored = Exploration.of(beginning.actions(), Situation.Bounds.ofThree(3, 3, 2, false), STATES);
        assertThat(explored.transitions).isGreaterThan(STATES);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void no_invariant_is_violated_when_messages_are_explored_round_by_round(InitialState beginning) {
        var explored = Exploration.of(beginning.actions(), Situation.Bounds.ofThree(3, 3, 2, true), 2 * STATES);
        assertThat(explored.committedMost)
                .as("records committed in the explored states")
                .isPositive();
    }

    /// Groups whose voters change. Node 0 leads first, and has told nobody yet.
    enum Change {
        ONE_IS_REPLACED(4, 3, 0b1011),
        THE_FIRST_LEADER_IS_REPLACED(4, 3, 0b1110),
        ONE_BECOMES_THREE(3, 1, 0b111),
        THREE_BECOME_ONE(3, 3, 0b001),
        TWO_ARE_REPLACED(5, 3, 0b11001);

        private final int members;
        private final int voters;
        private final int wanted;

        Change(int members, int voters, int wanted) {
            this.members = members;
            this.voters = voters;
            this.wanted = wanted;
        }

        /// The change can also be taken back.
        Situation.Bounds bounds(boolean isInRounds) {
            return new Situation.Bounds(
                    members,
                    voters,
                    List.of(wanted, (1 << voters) - 1),
                    3,
                    4,
                    isInRounds ? 1 : 0,
                    isInRounds,
                    Situation.DiskBounds.NONE);
        }

        /// Both sets vote, and the leader knows.
        List<Situation.Action> joint() {
            var actions = new ArrayList<>(beginning());
            actions.add(new Situation.Action.Change(0, wanted));
            actions.add(new Situation.Action.Flush(0));
            for (int to = 1; to < members; to++) actions.add(new Situation.Action.Ship(0, to, 2, false));
            return actions;
        }

        List<Situation.Action> beginning() {
            var elected = new Situation.Action.Elect(0, voters == 1 ? 0 : 0b110);
            var flush = new Situation.Action.Flush(0);
            return voters == 1
                    ? List.of(elected, flush)
                    : List.of(elected, flush, new Situation.Action.Ship(0, 1, 1, false));
        }
    }

    @ParameterizedTest
    @EnumSource
    void no_invariant_is_violated_message_by_message_during_a_change_of_voters(Change change) {
        var explored = Exploration.of(change.beginning(), change.bounds(false), STATES / 2);
        assertThat(explored.transitions).isGreaterThan(STATES / 2);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void no_invariant_is_violated_round_by_round_during_a_change_of_voters(Change change) {
        var explored = Exploration.of(change.beginning(), change.bounds(true), STATES);
        assertThat(explored.committedMost)
                .as("records committed in the explored states")
                .isPositive();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void no_invariant_is_violated_during_joint_consensus(Change change) {
        var explored = Exploration.of(change.joint(), change.bounds(true), STATES);
        assertThat(explored.committedMost)
                .as("records committed in the explored states")
                .isPositive();
        assertThat(explored.changesMost)
                .as("changes committed in the explored states")
                .isPositive();
    }
}
