// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.List;
import java.util.function.Function;

/// Splits a change that is too large for one record. The leader batches changes by count, so long names can make a
/// batch exceed a small segment.
///
/// A crash may leave only the first part in the log, so only changes with independent elements are split. All others
/// are either small, or checked with `StateMachine.fault` before they are proposed.
final class ChangeSplitter {
    private ChangeSplitter() {}

    /// Returns two smaller changes that together equal the given one, or none if it cannot be split.
    static List<StateChange> halves(StateChange change) {
        return switch (change) {
            case StateChange.TopicsPut(var topics) -> halves(topics, StateChange.TopicsPut::new);
            case StateChange.GroupsPut(var groups) -> halves(groups, StateChange.GroupsPut::new);
            case StateChange.OffsetsCommitted(var offsets) -> halves(offsets, StateChange.OffsetsCommitted::new);
            case StateChange.Acknowledged(var messages) -> halves(messages, StateChange.Acknowledged::new);
            case StateChange.QueuesLocked(var group, var lock, var queues) ->
                halves(queues, some -> new StateChange.QueuesLocked(group, lock, some));
            case StateChange.QueuesUnlocked(var group, var queues) ->
                halves(queues, some -> new StateChange.QueuesUnlocked(group, some));
            case StateChange.Dropped(var cause, var drops, var marks)
            when cause.isEmpty() && marks.isEmpty() ->
                halves(drops, some -> new StateChange.Dropped(cause, some, marks));
            case StateChange.Dropped(var cause, var drops, var marks)
            when cause.isEmpty() && drops.isEmpty() ->
                halves(marks, some -> new StateChange.Dropped(cause, drops, some));
            case StateChange _ -> List.of();
        };
    }

    private static <T> List<StateChange> halves(List<T> elements, Function<List<T>, StateChange> change) {
        int middle = elements.size() / 2;
        if (middle == 0) return List.of();
        return List.of(
                change.apply(elements.subList(0, middle)), change.apply(elements.subList(middle, elements.size())));
    }
}
