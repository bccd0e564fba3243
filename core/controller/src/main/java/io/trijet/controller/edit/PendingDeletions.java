// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.environment.Lane;
import io.trijet.protocol.edit.Edit;
import io.trijet.shard.request.Exchange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The topics and consumer groups whose deletion is in progress. They are not created automatically meanwhile, because
/// the other shards would then have to keep their old messages and offsets.
///
/// Owned by the first shard's lane. An entry lasts as long as the requests that delete it.
public final class PendingDeletions {
    private static final class Pending {
        final List<Runnable> waiters = new ArrayList<>();
        int requestCount;
    }

    private final Lane lane;
    private final Map<String, Pending> topics = new HashMap<>();
    private final Map<String, Pending> groups = new HashMap<>();

    public PendingDeletions(Lane lane) {
        this.lane = lane;
    }

    public boolean hasTopic(String name) {
        return topics.containsKey(name);
    }

    public boolean hasGroup(String name) {
        return groups.containsKey(name);
    }

    /// Runs `task` as soon as a request that is deleting the topic completes, or immediately if there is none.
    public void afterTopic(String name, Runnable task) {
        var pending = topics.get(name);
        if (pending == null) task.run();
        else pending.waiters.add(task);
    }

    /// Tracks the deletions among the edits until the exchange ends.
    void track(List<Edit> edits, Exchange exchange) {
        var releases = new ArrayList<Runnable>();
        for (var edit : edits) {
            if (edit instanceof Edit.DeleteTopic topic) releases.add(add(topics, topic.name()));
            if (edit instanceof Edit.DeleteGroup group) releases.add(add(groups, group.name()));
        }
        exchange.whenEnded(() -> releases.forEach(Runnable::run));
    }

    /// Registers a deletion in progress for the topic or group, and returns a task that unregisters it.
    private Runnable add(Map<String, Pending> table, String name) {
        var pending = table.computeIfAbsent(name, _ -> new Pending());
        pending.requestCount++;
        return () -> {
            if (--pending.requestCount == 0) table.remove(name);
            pending.waiters.forEach(lane::post);
            pending.waiters.clear();
        };
    }
}
