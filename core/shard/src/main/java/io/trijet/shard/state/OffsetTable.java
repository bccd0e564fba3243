// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import java.util.List;

/// The progress of consumer groups: their offsets, their pending resets, and each topic's queue counts when they
/// started (`StateChange.GroupStarted`). Immutable.
record OffsetTable(
        NestedMap<QueueKey, Long> committed,
        NestedMap<QueueKey, Long> resets,
        NestedMap<String, List<Integer>> starts) {
    static final OffsetTable EMPTY = new OffsetTable(
            NestedMap.empty(StateSizes.OFFSETS),
            NestedMap.empty(StateSizes.OFFSETS),
            NestedMap.empty(StateSizes.STARTS));

    long bytes() {
        return committed.bytes() + resets.bytes() + starts.bytes();
    }

    /// Returns a table with the commits applied, except in queues with a pending reset.
    OffsetTable withCommits(List<GroupOffset> commits) {
        if (resets.size() == 0) return new OffsetTable(put(committed, commits), resets, starts);
        var taken = commits.stream()
                .filter(commit -> resets.get(commit.group(), commit.queue()) == null)
                .toList();
        return new OffsetTable(put(committed, taken), resets, starts);
    }

    OffsetTable withResets(List<GroupOffset> wanted) {
        return new OffsetTable(put(committed, wanted), put(resets, wanted), starts);
    }

    OffsetTable withoutReset(String group, QueueKey queue) {
        return new OffsetTable(committed, resets.without(group, queue), starts);
    }

    /// Returns a table with the offsets after a pop. Clears the queues' pending resets: the pop starts at the reset
    /// offset, so no consumer needs to be notified.
    OffsetTable withPops(List<GroupOffset> next) {
        var left = resets;
        for (var each : next) left = left.without(each.group(), each.queue());
        return new OffsetTable(put(committed, next), left, starts);
    }

    OffsetTable withStart(String group, String topic, List<Integer> queueCounts) {
        return new OffsetTable(committed, resets, starts.with(group, topic, queueCounts));
    }

    OffsetTable withoutGroup(String group) {
        return new OffsetTable(committed.without(group), resets.without(group), starts.without(group));
    }

    /// Returns a table without the queues in `[first, end)`, which must be those of one topic.
    OffsetTable withoutRange(QueueKey first, QueueKey end) {
        return new OffsetTable(
                committed.withoutRange(first, end),
                resets.withoutRange(first, end),
                starts.withoutRange(first.topic(), end.topic()));
    }

    /// Like `withoutRange`, for one group.
    OffsetTable withoutRange(String group, QueueKey first, QueueKey end) {
        return new OffsetTable(
                committed.withoutRange(group, first, end),
                resets.withoutRange(group, first, end),
                starts.without(group, first.topic()));
    }

    /// Applies the offsets in order, batching consecutive entries of the same group. A repeated offset copies nothing,
    /// so the states in `StateHistory` keep sharing the offsets of idle consumers.
    private static NestedMap<QueueKey, Long> put(NestedMap<QueueKey, Long> all, List<GroupOffset> list) {
        var changed = all;
        for (int i = 0; i < list.size(); ) {
            var group = list.get(i).group();
            var ofGroup = changed.sized(group);
            boolean isChanged = false;
            for (; i < list.size() && list.get(i).group().equals(group); i++) {
                var next = list.get(i);
                var known = ofGroup.get(next.queue());
                if (known != null && known == next.queueOffset()) continue;
                ofGroup = ofGroup.with(next.queue(), next.queueOffset());
                isChanged = true;
            }
            if (isChanged) changed = changed.with(group, ofGroup);
        }
        return changed;
    }
}
