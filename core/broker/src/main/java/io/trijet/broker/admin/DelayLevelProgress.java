// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.protocol.name.Names;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.timer.Timers;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The number of delivered and stored messages of each delay level (RocketMQ: `ScheduleMessageService`, which has a
/// queue for each level and records its offset in it).
///
/// Here a single timer index holds all pending messages, whatever their delay. Everything due before the index's first
/// timer has been delivered, so a level's progress follows from the store times in its queue. A message whose delay is
/// shorter than its level's, as with `retry-delay`, counts as delivered later than it really is. Owned by the shard's
/// lane.
final class DelayLevelProgress {
    private static final Logger LOG = LoggerFactory.getLogger(DelayLevelProgress.class);
    private static final String KEY = "scheduleMessageOffset_";

    private final Timers timers;
    private final ConsumeQueues queues;
    private final StoreTimes times;

    DelayLevelProgress(Timers timers, ConsumeQueues queues, StoreTimes times) {
        this.timers = timers;
        this.queues = queues;
        this.times = times;
    }

    /// Adds a row to `table` for each delay level that has been used, and then runs `then`.
    void addTo(Map<String, String> table, RequestSteps steps, RequestSteps.Step then) {
        var delays = timers.limits().levels().delays();
        long now = timers.clock().wallMillis();
        long firstDue = Math.clamp(timers.index().nextDueMillis().orElse(now), 0, now);
        var searches = new ArrayList<StoreTimes.Search>();
        for (int queueId = 0; queueId < delays.size(); queueId++) {
            var queue = new QueueKey(Names.SCHEDULE_TOPIC, queueId);
            if (queues.maxOffset(queue) > 0)
                searches.add(
                        times.firstFrom(queue, firstDue - delays.get(queueId).toMillis()));
        }
        steps.readEach(searches, search -> addRow(table, search), then);
    }

    private void addRow(Map<String, String> table, StoreTimes.Search firstPending) {
        var queue = firstPending.queue();
        long stored = queues.maxOffset(queue);
        try {
            long delivered = timers.index().pendingCount() == 0 ? stored : firstPending.offset();
            table.put(KEY + (queue.queueId() + 1), delivered + "," + stored);
        } catch (IOException e) {
            LOG.error("queue={} cannot be read: {}", queue, e.getMessage());
        }
    }
}
