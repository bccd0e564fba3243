// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static io.trijet.simulation.checker.EditHistory.Outcome.ACKNOWLEDGED;
import static io.trijet.simulation.checker.EditHistory.Outcome.REJECTED;
import static io.trijet.simulation.checker.EditHistory.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Each history starts with a topic that was created with one queue and a size of 1.
final class EditHistoryTest {
    private final List<String> violations = new ArrayList<>();
    private final EditHistory history = new EditHistory("topic", violation -> violations.add(violation.check()));

    EditHistoryTest() {
        add(edit(ModelEdit.Kind.CREATE, Map.of()), 0, ACKNOWLEDGED);
    }

    private static Map<String, String> state(int queues, int size) {
        return Map.of("queues", Integer.toString(queues), "size", Integer.toString(size));
    }

    private static ModelEdit edit(ModelEdit.Kind kind, Map<String, String> set) {
        return new ModelEdit(kind, state(1, 1), set, Set.of());
    }

    private static ModelEdit set(String key, int value) {
        return edit(ModelEdit.Kind.ALTER, Map.of(key, Integer.toString(value)));
    }

    private void add(ModelEdit edit, long startNanos, EditHistory.Outcome outcome) {
        history.add(new EditHistory.Attempt(edit, Optional.empty(), startNanos, startNanos + 5, outcome));
    }

    private void addExpectingFirstState(ModelEdit edit, long startNanos, EditHistory.Outcome outcome) {
        history.add(new EditHistory.Attempt(edit, Optional.of(state(1, 1)), startNanos, startNanos + 5, outcome));
    }

    private List<String> endingWith(Map<String, String> state) {
        return endingWith(state, Guarantee.ELECTED);
    }

    private List<String> endingWith(Map<String, String> state, Guarantee promise) {
        history.observeCurrent(List.of(state, state), 1_000);
        history.check(promise);
        return violations;
    }

    @Test
    void concurrent_edits_take_effect_in_either_order() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        add(set("size", 3), 12, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 2))).isEmpty();
    }

    @Test
    void a_lost_edit_is_reported() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        add(set("size", 3), 20, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 2))).containsExactly(EditHistory.KEPT);
    }

    @Test
    void an_edit_may_be_lost_if_the_run_allows_data_loss() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 1), Guarantee.COUNTED)).isEmpty();
    }

    @Test
    void a_reverted_setting_is_reported_even_if_it_is_set_again_later() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        add(set("queues", 2), 20, ACKNOWLEDGED);
        history.observe(List.of(state(2, 1)), 28);
        add(set("size", 3), 30, ACKNOWLEDGED);
        assertThat(endingWith(state(2, 3))).containsExactly(EditHistory.KEPT);
    }

    @Test
    void only_without_elections_may_a_replaced_leader_acknowledge_the_value_that_it_has() {
        history.observe(List.of(state(1, 1)), 8);
        add(set("size", 2), 10, ACKNOWLEDGED);
        add(set("size", 1), 20, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 2), Guarantee.KEPT)).isEmpty();
        assertThat(endingWith(state(1, 2), Guarantee.ELECTED)).containsExactly(EditHistory.KEPT);
    }

    @Test
    void a_new_value_must_be_kept_without_elections_too() {
        history.observe(List.of(Map.of()), 0);
        add(set("size", 2), 10, ACKNOWLEDGED);
        history.observe(List.of(state(1, 2)), 14);
        assertThat(endingWith(state(1, 1), Guarantee.KEPT)).containsExactly(EditHistory.KEPT);
    }

    @Test
    void a_node_may_show_an_old_state() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        history.observe(List.of(state(1, 1)), 50);
        history.observe(List.of(Map.of()), 60);
        assertThat(endingWith(state(1, 2))).isEmpty();
    }

    @Test
    void a_second_creation_must_not_reset_the_resource() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        add(edit(ModelEdit.Kind.CREATE, Map.of()), 20, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 1))).containsExactly(EditHistory.KEPT);
    }

    @Test
    void a_deleted_resource_is_not_recreated_by_a_change() {
        add(edit(ModelEdit.Kind.DELETE, Map.of()), 10, ACKNOWLEDGED);
        add(set("size", 2), 20, UNKNOWN);
        assertThat(endingWith(state(1, 2))).containsExactly(EditHistory.KEPT);
    }

    @Test
    void a_value_that_no_edit_names_is_reported_in_every_mode() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        assertThat(endingWith(state(2, 2), Guarantee.COUNTED)).containsExactly(EditHistory.NAMED);
    }

    @Test
    void the_value_of_a_rejected_edit_is_reported_in_every_mode() {
        add(set("size", 2), 10, REJECTED);
        assertThat(endingWith(state(1, 2), Guarantee.COUNTED)).containsExactly(EditHistory.REJECTED);
    }

    @Test
    void broker_names_must_not_differ_even_briefly() {
        add(set("size", 2), 10, ACKNOWLEDGED);
        history.observe(List.of(state(1, 2), state(1, 1)), 12);
        assertThat(endingWith(state(1, 2))).containsExactly(EditHistory.ATOMIC);
    }

    @Test
    void two_concurrent_edits_with_the_same_expected_state_cannot_both_apply() {
        addExpectingFirstState(set("size", 2), 10, ACKNOWLEDGED);
        addExpectingFirstState(set("queues", 2), 10, UNKNOWN);
        assertThat(endingWith(state(2, 2))).containsExactly(EditHistory.STALE);
    }

    @Test
    void a_repeated_edit_may_succeed_without_a_change() {
        addExpectingFirstState(set("size", 2), 10, UNKNOWN);
        addExpectingFirstState(set("size", 2), 20, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 2))).isEmpty();
    }

    @Test
    void an_edit_with_an_unknown_outcome_may_apply_late_or_never() {
        add(set("size", 2), 10, UNKNOWN);
        add(set("queues", 2), 20, UNKNOWN);
        add(set("size", 3), 30, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 2))).isEmpty();
    }

    @Test
    void an_edit_with_an_unknown_outcome_does_not_apply_twice() {
        add(set("size", 2), 10, UNKNOWN);
        history.observe(List.of(state(1, 2)), 18);
        add(set("size", 3), 20, ACKNOWLEDGED);
        assertThat(endingWith(state(1, 2))).containsExactly(EditHistory.KEPT);
    }
}
