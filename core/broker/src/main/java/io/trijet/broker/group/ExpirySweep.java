// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Tunable;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.ConsumedTopics;
import io.trijet.shard.account.DropRecorder;
import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.account.UnfinishedDeliveries;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.timer.Timers;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Finds the messages that retention has deleted before idle groups consumed them, and removes old drop totals.
///
/// Owned by the shard's lane. The leader visits a bounded number of queues each second. A late visit loses nothing:
/// `DropRecorder` counts the same messages when the group's offset passes them.
public final class ExpirySweep implements Feature {
    /// How long a count of dropped messages is retained after it last increased.
    private static final Duration TOTALS_KEPT = Duration.ofDays(30);

    /// How long a consumer group without members is assumed to be restarting. If it was broadcasting or had
    /// unsubscribed from a topic, the sweep does not count its expired messages during this time, even if no
    /// `Departure` was logged.
    private static final long RESTART_NANOS = Duration.ofMinutes(10).toNanos();

    private static final int SECONDS_BETWEEN_ROUNDS = 5;
    private static final Tunable STEP_ITEMS = new Tunable("ExpirySweep.STEP_ITEMS", 2048, 32);

    /// The shard components that determine which queues to visit, and whether the result can be logged now.
    public record Parts(
            ShardLeadership leadership,
            PendingAppends pending,
            DiskMonitor disk,
            StateMachine machine,
            Supplier<? extends Catalog> catalog,
            ConsumeQueues queues,
            SharedMemberships memberships,
            Timers timers,
            OwedTopics owed) {}

    private final ShardContext context;
    private final Parts parts;
    private final DropRecorder drops;
    private final UnfinishedDeliveries unfinished;

    /// The last time at which each group was online but not using its stored offsets for a topic, because it
    /// broadcasts or has unsubscribed.
    private final Map<String, Long> unusedNanos = new TreeMap<>();

    private Iterator<GroupConfig> groups = Collections.emptyIterator();
    private String group = "";
    private Iterator<String> topics = Collections.emptyIterator();
    private int idleSeconds;

    public ExpirySweep(ShardContext context, Parts parts, DropRecorder drops) {
        this.context = context;
        this.parts = parts;
        this.drops = drops;
        unfinished = new UnfinishedDeliveries(parts.machine, parts.queues, context.meter());
    }

    @Override
    public void leadership(Leadership leadership) {
        groups = Collections.emptyIterator();
        topics = Collections.emptyIterator();
    }

    @Override
    public void everySecond() {
        boolean leads = parts.leadership.isHere() && parts.leadership.isTermSafe();
        if (!leads || !drops.isEnabled() || parts.disk.noRoom().isPresent()) return;
        if (!hasNext() && ++idleSeconds >= SECONDS_BETWEEN_ROUNDS) {
            idleSeconds = 0;
            groups = parts.catalog.get().groups().iterator();
            forgetOldTotals();
            unusedNanos.values().removeIf(nanos -> context.clock().nanos() - nanos > RESTART_NANOS);
        }
        for (int left = context.tuned(STEP_ITEMS); left > 0 && hasNext() && parts.pending.hasRoom(0); left--) {
            if (topics.hasNext()) {
                left -= visit(topics.next(), left);
            } else {
                group = groups.next().name();
                topics = ConsumedTopics.of(parts.machine.state(), group).iterator();
            }
        }
    }

    private boolean hasNext() {
        return topics.hasNext() || groups.hasNext();
    }

    private boolean mayBeRestarting() {
        return parts.memberships.of(group) == null && unusedNanos.containsKey(group);
    }

    /// Sweeps one topic of the current group. Returns the number of queues and messages handled.
    private int visit(String topic, int maxMessages) {
        var standing = parts.owed.standing(parts.machine.state(), group, topic);
        if (!standing.countsExpiry() && parts.memberships.of(group) != null)
            unusedNanos.put(group, context.clock().nanos());
        if (mayBeRestarting() || parts.catalog.get().group(group) == null) return 0;
        if (!standing.countsExpiry() && standing != OwedTopics.Standing.BROADCAST) return 0;
        var queues =
                new TreeSet<>(QueueKey.ofTopic(parts.queues.ranges(), topic).keySet());
        // An unused queue needs a watermark before its first message, if that will not have offset 0. The index
        // also lacks a recreated topic's queue whose messages have all expired.
        queues.addAll(
                QueueKey.ofTopic(parts.machine.state().offsetsOf(group), topic).keySet());
        if (standing.countsExpiry()) drops.sweep(group, queues);
        int ended = 0;
        for (var queue : QueueKey.ofTopic(parts.machine.state().deliveriesOf(group), topic)
                .keySet()) {
            if (ended >= maxMessages) break;
            var expired = unfinished.expired(group, queue, parts.timers.clock().wallMillis(), context.tuning());
            if (unfinished.end(expired)) ended += expired.size();
        }
        return queues.size() + ended;
    }

    private void forgetOldTotals() {
        parts.machine.state().drops().stream()
                .mapToLong(Drop::lastMillis)
                .filter(millis -> context.clock().ageMillis(millis) > TOTALS_KEPT.toMillis())
                .max()
                .ifPresent(
                        millis -> parts.machine.propose(new StateChange.DropsForgotten(millis), AppendListener.NOBODY));
    }
}
