// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Publishes the members and subscriptions of all consumer groups to the lanes of all shards.
///
/// Written by the lane that handles heartbeats; the published objects are immutable and may be read by any
/// thread.
public final class SharedMemberships {
    /// A non-empty consumer group: its members' client ids, its first member's registration, and its subscriptions
    /// by topic.
    public record Members(
            SortedSet<String> ids, ConsumerRegistration first, SortedMap<String, Subscription> subscriptions) {
        public Members {
            ids = Collections.unmodifiableSortedSet(new TreeSet<>(ids));
            subscriptions = Collections.unmodifiableSortedMap(new TreeMap<>(subscriptions));
        }
    }

    private final Map<String, Members> published = new ConcurrentHashMap<>();
    private volatile boolean complete;

    /// Returns the group's members, or null if it has none.
    public @Nullable Members of(String group) {
        return published.get(group);
    }

    /// Returns the group's subscriptions by topic.
    public SortedMap<String, Subscription> subscriptions(String group) {
        var members = published.get(group);
        return members == null ? Collections.emptySortedMap() : members.subscriptions;
    }

    /// Returns whether the group consumes in broadcasting mode; false if it has no members.
    public boolean isBroadcasting(String group) {
        var members = published.get(group);
        return members != null && members.first.model() == MessageModel.BROADCASTING;
    }

    /// Returns the groups that have members.
    public SortedSet<String> groups() {
        return new TreeSet<>(published.keySet());
    }

    /// Returns false while registrations of another live node may be missing. A group that appears empty may then
    /// still have members.
    public boolean isComplete() {
        return complete;
    }

    /// Publishes the group's current members, and returns whether anything changed.
    public boolean publish(String group, ClusterClients known) {
        var first = known.firstMembership(group);
        if (first == null) return published.remove(group) != null;
        var members = new Members(known.idsOf(group), first, known.subscriptions(group));
        return !members.equals(published.put(group, members));
    }

    public void complete(boolean isComplete) {
        complete = isComplete;
    }
}
