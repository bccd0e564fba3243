// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueOffsets;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// Pushes pending resets to push consumers that no pull has moved, such as one whose cache is full behind a message
/// that keeps failing. Owned by the shard's lane.
///
/// Each push suspends its client for 10 s, so it is the last resort, goes only to a locked queue's owner, and is
/// repeated at growing intervals. It rewinds no committed progress, because the first commit ends a reset.
public final class ResetPushes implements Feature {
    /// The interval between checks for offset resets that consumers have not picked up. It is long enough for any
    /// working consumer to pull at least once.
    private static final int CHECK_SECONDS = 10;
    /// The delay before a push is first repeated. It allows for a client that handles the pushes of several shards
    /// sequentially.
    private static final int FIRST_REPEAT_SECONDS = 40;

    private static final int MAX_REPEAT_SECONDS = 640;
    private static final String ALL_MEMBERS = "";

    /// When a group's resets are checked next.
    private static final class Schedule {
        private int leftSeconds = CHECK_SECONDS;
        private int repeatSeconds = FIRST_REPEAT_SECONDS;
    }

    private final ShardContext context;
    private final StateMachine machine;
    private final ShardLeadership leadership;
    private final SharedMemberships memberships;
    private final OffsetResets resets;
    private final ClientOutbox outbox;
    /// The schedule of each group that has pending resets and registered push consumers.
    private Map<String, Schedule> schedules = new HashMap<>();

    public ResetPushes(
            ShardContext context,
            StateMachine machine,
            ShardLeadership leadership,
            SharedMemberships memberships,
            OffsetResets resets,
            ClientOutbox outbox) {
        this.context = context;
        this.machine = machine;
        this.leadership = leadership;
        this.memberships = memberships;
        this.resets = resets;
        this.outbox = outbox;
        resets.listen((group, _) -> schedules.remove(group));
    }

    @Override
    public void leadership(Leadership changed) {
        schedules.clear();
    }

    @Override
    public void everySecond() {
        var before = schedules;
        schedules = new HashMap<>();
        if (!leadership.isHere()) return;
        for (var group : machine.state().groupsWithResets()) {
            if (!takesPushes(group)) continue;
            var schedule = Objects.requireNonNullElseGet(before.get(group), Schedule::new);
            schedules.put(group, schedule);
            if (--schedule.leftSeconds != 0) continue;
            var check = new Check(group, schedule);
            Job.in(leadership.termScope(), "pushing resets", ReadPriority.BACKGROUND, check)
                    .wake();
        }
    }

    /// Returns true if the group has push consumers in clustering mode and is not paused. A paused group's
    /// consumers are moved by their first pull after the pause.
    private boolean takesPushes(String group) {
        var members = memberships.of(group);
        return members != null
                && members.first().type() == ConsumeType.CONSUME_PASSIVELY
                && !resets.isBroadcasting(group)
                && !resets.isPaused(group);
    }

    /// Pushes a group's overdue resets, one topic in each step, and then schedules the next check.
    private final class Check implements Job.Step {
        private final String group;
        private final Schedule schedule;
        private final Iterator<String> topics;
        private boolean hasPushed;

        Check(String group, Schedule schedule) {
            this.group = group;
            this.schedule = schedule;
            topics = memberships.subscriptions(group).keySet().iterator();
        }

        @Override
        public Next run() {
            if (topics.hasNext()) hasPushed |= push(group, topics.next());
            if (topics.hasNext()) return Next.MORE;
            schedule.leftSeconds = hasPushed ? schedule.repeatSeconds : CHECK_SECONDS;
            if (hasPushed) schedule.repeatSeconds = Math.min(2 * schedule.repeatSeconds, MAX_REPEAT_SECONDS);
            return Next.DONE;
        }
    }

    /// Pushes the group's overdue resets in one topic. Returns false if there were none.
    private boolean push(String group, String topic) {
        var schedule = schedules.get(group);
        if (schedule == null || !leadership.isHere()) return false;
        // A queue still not pulled at the longest interval has no consumer; it may no longer be readable.
        var byOwner = overdueByOwner(group, topic, schedule.repeatSeconds < MAX_REPEAT_SECONDS);
        byOwner.forEach((owner, offsets) -> {
            var push = Push.resetOffsets(topic, group, new QueueOffsets(offsets));
            context.meter().add(BrokerMetric.RESETS_PUSHED, 1);
            if (owner.equals(ALL_MEMBERS)) outbox.toConsumers(group, push);
            else outbox.toClient(new PushToClient(owner, group, push), schedule.repeatSeconds > FIRST_REPEAT_SECONDS);
        });
        return !byOwner.isEmpty();
    }

    /// Returns the offset resets that must be pushed to consumers, grouped by the client that holds each queue's
    /// lock. Unlocked queues are listed under `ALL_MEMBERS`. Resets that are not committed yet are omitted.
    private SortedMap<String, SortedMap<MessageQueue, Long>> overdueByOwner(
            String group, String topic, boolean countsSilence) {
        var byOwner = new TreeMap<String, SortedMap<MessageQueue, Long>>();
        machine.state().pendingResetsOf(group, topic).forEach((queue, offset) -> {
            boolean isSafe = machine.safeState().pendingReset(group, queue).equals(OptionalLong.of(offset));
            if (!isSafe || !resets.needsPush(group, queue, countsSilence)) return;
            byOwner.computeIfAbsent(owner(group, queue), _ -> new TreeMap<>())
                    .put(new MessageQueue(topic, context.name(), queue.queueId()), offset);
        });
        return byOwner;
    }

    private String owner(String group, QueueKey queue) {
        var owner = machine.state().lockOwner(group, queue);
        var members = memberships.of(group);
        return owner != null && members != null && members.ids().contains(owner) ? owner : ALL_MEMBERS;
    }
}
