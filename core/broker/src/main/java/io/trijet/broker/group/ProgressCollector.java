// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.AllConsumeStats;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.shard.request.RequestSteps;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Collects the progress of many groups, one at a time, and yields the lane in between. Owned by the shard's
/// lane.
final class ProgressCollector {
    /// The maximum number of queues in a response; more would not fit in a frame.
    static final int MAX_QUEUES = 50_000;

    private final ProgressReader reader;
    private final ProgressMemory.Reservation memory;
    private final RequestSteps steps;
    private final Predicate<String> isWanted;
    private final ArrayDeque<String> left;
    private final SortedMap<String, List<ConsumeStats>> found = new TreeMap<>();
    private int queues;

    /// Creates a collector. `isWanted` selects the topics.
    ProgressCollector(
            ProgressReader reader,
            ProgressMemory.Reservation memory,
            RequestSteps steps,
            Collection<String> groups,
            Predicate<String> isWanted) {
        this.reader = reader;
        this.memory = memory;
        this.steps = steps;
        this.isWanted = isWanted;
        left = new ArrayDeque<>(groups);
    }

    /// Collects the progress of the remaining groups. Neither callback runs if the query is rejected for lack of
    /// memory.
    void gather(String brokerAddress, Consumer<AllConsumeStats> whenDone, Consumer<Response> whenFailed) {
        var group = left.poll();
        if (group == null) {
            whenDone.accept(new AllConsumeStats(brokerAddress, found));
            return;
        }
        var topics = reader.topicsOf(group).stream().filter(isWanted).toList();
        if (!memory.growOrReject(reader.heapBytes(topics))) return;
        reader.progress(group, topics, steps, progress -> {
            if (!progress.queues().isEmpty()) found.put(group, reader.byTopic(group, progress));
            queues += progress.queues().size();
            if (queues <= MAX_QUEUES) steps.yieldThen(() -> gather(brokerAddress, whenDone, whenFailed));
            else
                whenFailed.accept(Response.reject(
                        ResponseCode.SYSTEM_ERROR,
                        "the groups consume more than " + MAX_QUEUES
                                + " queues of this broker name: query one group at a time"));
        });
    }
}
