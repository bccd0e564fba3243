// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.ConsumedTopics;
import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.account.OwedTopics.Standing;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Departure;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.topic.BrokerTopics;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/// Logs that a consumer group has left a topic or returned to it, so that `OwedTopics` still knows once the group has
/// stopped. Owned by the shard's lane.
///
/// A topic is left when the group has run for a while without a subscription to it, a commit or a pop. Any of the three
/// brings it back. A new leader begins to wait anew.
public final class Departures implements Feature {
    /// Longer than the 30 s for which a connected client may be registered nowhere.
    private static final long UNUSED_NANOS = Duration.ofSeconds(45).toNanos();

    private static final int SECONDS_BETWEEN_ROUNDS = 5;
    private static final Tunable STEP_TOPICS = new Tunable("Departures.STEP_TOPICS", 1024, 4);

    private record Pair(String group, String topic) {}

    private final ShardContext context;
    private final UnowedLog log;
    private final OwedTopics owed;
    private final SharedMemberships memberships;
    private final BrokerTopics topics;
    private final Job round;

    /// Since when each topic has been unused, as found in this round and in the one before.
    private Map<Pair, Long> unusedNanos = new HashMap<>();

    private Map<Pair, Long> earlierNanos = new HashMap<>();
    private Iterator<String> groups = Collections.emptyIterator();
    private int idleSeconds;

    public Departures(
            ShardContext context, UnowedLog log, OwedTopics owed, SharedMemberships memberships, BrokerTopics topics) {
        this.context = context;
        this.log = log;
        this.owed = owed;
        this.memberships = memberships;
        this.topics = topics;
        round = Job.inEach(log.leadership()::termScope, "finding departures", ReadPriority.BACKGROUND, this::step);
    }

    @Override
    public void leadership(Leadership leadership) {
        unusedNanos.clear();
        earlierNanos.clear();
    }

    /// Returns the departures and returns that follow from a change which the leader is about to append.
    public List<StateChange> implied(StateChange change) {
        if (!log.isEnabled()) return List.of();
        return switch (change) {
            case StateChange.OffsetsCommitted(var offsets) -> used(offsets);
            case StateChange.OffsetsReset(var offsets) -> used(offsets);
            case StateChange.Popped popped -> used(popped.next());
            case StateChange.GroupDeleted(var group, boolean cleanOffsets) when !cleanOffsets -> deleted(group);
            case StateChange _ -> List.of();
        };
    }

    private List<StateChange> used(List<StateChange.GroupOffset> offsets) {
        var state = log.machine().state();
        var resumed = new LinkedHashSet<StateChange>();
        for (var each : offsets) {
            var pair = new Pair(each.group(), each.queue().topic());
            boolean hasLeft = state.departuresOf(pair.group).containsKey(pair.topic);
            if (!hasLeft && unusedNanos.isEmpty() && earlierNanos.isEmpty()) continue;
            // The broker itself commits a group's first offset in an added queue.
            if (state.offset(pair.group, each.queue()).isEmpty()) continue;
            unusedNanos.remove(pair);
            earlierNanos.remove(pair);
            if (hasLeft) resumed.add(new StateChange.TopicResumed(pair.group, pair.topic));
        }
        return List.copyOf(resumed);
    }

    private List<StateChange> deleted(String group) {
        var state = log.machine().state();
        return startedTopics(state, group).stream()
                .filter(topic -> !state.departuresOf(group).containsKey(topic) && log.hasRoom(group, topic))
                .<StateChange>map(topic -> new StateChange.TopicLeft(group, topic, Departure.GROUP_DELETED))
                .toList();
    }

    /// Returns the group's topics, without its own that do not exist or that only a group without offsets would have.
    private SortedSet<String> startedTopics(BrokerState state, String group) {
        var found = ConsumedTopics.of(state, group);
        boolean hasOffsets = !state.offsetsOf(group).isEmpty();
        found.removeIf(topic -> ConsumedTopics.isOwn(group, topic) && (!hasOffsets || topics.find(topic) == null));
        return found;
    }

    @Override
    public void everySecond() {
        if (round.isActive() || !log.mayAppend() || ++idleSeconds < SECONDS_BETWEEN_ROUNDS) return;
        idleSeconds = 0;
        earlierNanos = unusedNanos;
        unusedNanos = new HashMap<>();
        groups = ConsumedTopics.groups(log.machine().state()).iterator();
        round.run();
    }

    private Next step() {
        int left = context.tuned(STEP_TOPICS);
        while (left > 0 && groups.hasNext() && log.mayAppend()) left -= 1 + visit(groups.next());
        return groups.hasNext() && log.mayAppend() ? Next.MORE : Next.DONE;
    }

    /// Visits one group, and returns the number of its topics.
    private int visit(String group) {
        // A group that still has its retry topic was deleted, possibly before deletions left a record.
        boolean isDeleted = !owed.presences().apply(group).exists() && topics.find(Names.retryTopic(group)) != null;
        if (memberships.of(group) == null && !isDeleted) return 0;
        var started = startedTopics(log.machine().state(), group);
        for (var topic : started) visit(new Pair(group, topic), isDeleted);
        return started.size();
    }

    private void visit(Pair pair, boolean isDeleted) {
        var state = log.machine().state();
        var standing = owed.standing(state, pair.group, pair.topic);
        var departure = state.departuresOf(pair.group).get(pair.topic);
        if (standing == Standing.UNSUBSCRIBED || standing == Standing.BROADCAST) {
            if (departure != Departure.UNSUBSCRIBED) unused(pair, Departure.UNSUBSCRIBED);
        } else if (standing == Standing.OWED && departure != null) {
            log.append(new StateChange.TopicResumed(pair.group, pair.topic));
        } else if (standing == Standing.OWED && isDeleted) {
            unused(pair, Departure.GROUP_DELETED);
        }
    }

    private void unused(Pair pair, Departure departure) {
        if (!memberships.isComplete()) return;
        long now = context.clock().nanos();
        long since = earlierNanos.getOrDefault(pair, now);
        if (now - since >= UNUSED_NANOS && log.hasRoom(pair.group, pair.topic))
            log.append(new StateChange.TopicLeft(pair.group, pair.topic, departure));
        else unusedNanos.put(pair, since);
    }
}
