// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.Collection;
import java.util.Iterator;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The start of each consumer group in each of its topics. Immutable and thread-safe; a table that no change has
/// touched stays the same object.
public final class StartTable {
    static final StartTable EMPTY = new StartTable(NestedMap.empty(StateSizes.GROUP_STARTS));

    private final NestedMap<String, GroupStart> starts;

    private StartTable(NestedMap<String, GroupStart> starts) {
        this.starts = starts;
    }

    public @Nullable GroupStart of(String group, String topic) {
        return starts.get(group, topic);
    }

    /// Returns the group's starts by topic.
    public SortedMap<String, GroupStart> of(String group) {
        return starts.of(group);
    }

    /// Returns the groups that have started in any topic, sorted.
    public Collection<String> groups() {
        return starts.names();
    }

    /// Returns the number of pairs of a group and a topic.
    public int size() {
        return starts.size();
    }

    long bytes() {
        return starts.bytes();
    }

    Iterator<NestedMap.Element<String, GroupStart>> elements() {
        return starts.elements();
    }

    StartTable with(String group, String topic, GroupStart start) {
        return new StartTable(starts.with(group, topic, start));
    }

    StartTable without(String group, String topic) {
        return shrunkTo(starts.without(group, topic));
    }

    StartTable withoutGroup(String group) {
        return shrunkTo(starts.without(group));
    }

    StartTable withoutTopic(String topic) {
        return shrunkTo(starts.withoutRange(topic, topic + '\0'));
    }

    private StartTable shrunkTo(NestedMap<String, GroupStart> left) {
        return left.size() == size() ? this : new StartTable(left);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StartTable table && starts.equals(table.starts);
    }

    @Override
    public int hashCode() {
        return starts.hashCode();
    }
}
