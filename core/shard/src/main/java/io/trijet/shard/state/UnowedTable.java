// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.index.QueueKey;

/// What consumer groups are not owed, although it lies beyond their offsets: the topics that they have left, and the
/// messages that their filters have passed. Immutable. It never decides what a consumer receives.
record UnowedTable(NestedMap<String, Departure> departures, NestedMap<QueueKey, FilteredRange> filtered) {
    static final UnowedTable EMPTY =
            new UnowedTable(NestedMap.empty(StateSizes.DEPARTURES), NestedMap.empty(StateSizes.FILTERED));

    long bytes() {
        return departures.bytes() + filtered.bytes();
    }

    UnowedTable after(StateChange.TopicLeft left) {
        return new UnowedTable(departures.with(left.group(), left.topic(), left.departure()), filtered);
    }

    UnowedTable after(StateChange.TopicResumed resumed) {
        return new UnowedTable(departures.without(resumed.group(), resumed.topic()), filtered);
    }

    UnowedTable after(StateChange.FilterPassed passed) {
        return new UnowedTable(departures, filtered.with(passed.group(), passed.queue(), passed.range()));
    }

    UnowedTable withoutGroup(String group) {
        return new UnowedTable(departures.without(group), filtered.without(group));
    }

    /// Returns a table without the queues in `[first, end)`, which must be those of one topic.
    UnowedTable withoutRange(QueueKey first, QueueKey end) {
        return new UnowedTable(departures.withoutRange(first.topic(), end.topic()), filtered.withoutRange(first, end));
    }

    /// Like `withoutRange`, for one group.
    UnowedTable withoutRange(String group, QueueKey first, QueueKey end) {
        return new UnowedTable(departures.without(group, first.topic()), filtered.withoutRange(group, first, end));
    }
}
