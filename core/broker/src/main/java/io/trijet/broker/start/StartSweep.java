// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.StartOptions;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.MessageModel;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.Catalog;
import java.util.Collections;
import java.util.Iterator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Gives every consumer group its offsets in the queues that none of its consumers has asked about, and a start in
/// the topics for which none has. Owned by the shard's lane.
///
/// The leader visits all groups in the second after the catalog has changed, and otherwise every few seconds.
public final class StartSweep implements Feature {
    private static final int SECONDS_BETWEEN_ROUNDS = 5;
    private static final Tunable STEP_QUEUES = new Tunable("StartSweep.STEP_QUEUES", 2048, 8);
    /// The maximum number of requests in flight to the first shard.
    private static final int MAX_REQUESTS = 32;

    private final ShardContext context;
    private final StartParts parts;
    private final GroupStarts starts;
    private final Job round;
    /// The catalog at the beginning of the last round.
    private @Nullable Catalog seen;
    /// Whether some start may still have to become offsets, although the catalog has not changed.
    private boolean isIncomplete;

    private Iterator<String> groups = Collections.emptyIterator();
    private boolean isAdopting;
    private int idleSeconds;
    private int requestCount;

    public StartSweep(ShardContext context, StartParts parts, GroupStarts starts) {
        this.context = context;
        this.parts = parts;
        this.starts = starts;
        round = Job.inEach(parts.leadership()::termScope, "adopting starts", ReadPriority.BACKGROUND, this::step);
    }

    @Override
    public void leadership(Leadership leadership) {
        isIncomplete = true;
    }

    @Override
    public void everySecond() {
        if (round.isActive() || !parts.mayLog()) return;
        var catalog = parts.catalog().get();
        boolean hasChanged = seen == null || !seen.hasStartsAndVersionsOf(catalog);
        if (!hasChanged && ++idleSeconds < SECONDS_BETWEEN_ROUNDS) return;
        idleSeconds = 0;
        isAdopting = hasChanged || isIncomplete;
        isIncomplete = false;
        seen = catalog;
        var names = new TreeSet<>(parts.memberships().groups());
        if (isAdopting) names.addAll(catalog.starts().groups());
        groups = names.iterator();
        round.run();
    }

    private Next step() {
        int left = context.tuned(STEP_QUEUES);
        while (left > 0 && groups.hasNext() && parts.mayLog()) left -= 1 + visit(groups.next());
        if (groups.hasNext() && parts.mayLog()) return Next.MORE;
        isIncomplete |= groups.hasNext();
        return Next.DONE;
    }

    /// Visits one group, and returns the number of queues that it has looked at.
    private int visit(String group) {
        if (!parts.groups().exists(group)) return 0;
        startSubscribed(group);
        if (!isAdopting) return 0;
        int count = 0;
        for (var each : parts.catalog().get().starts().of(group).entrySet()) {
            var topic = each.getKey();
            var start = ShardStart.of(each.getValue(), context.number());
            isIncomplete |= !starts.adopt(group, topic, start);
            if (!start.isDecided() && isReadingHistory(group, topic, start))
                request(new StartOptions(group, topic, Policy.OLDEST));
            count += starts.queuesOf(topic).size();
        }
        return count;
    }

    /// Has a start stored for each topic that the group's members subscribe to. Pull consumers count only once they
    /// have consumed it, because they may keep their offsets elsewhere.
    private void startSubscribed(String group) {
        var members = parts.memberships().of(group);
        if (members == null || members.first().model() != MessageModel.CLUSTERING) return;
        boolean isPush = members.first().type() != ConsumeType.CONSUME_ACTIVELY;
        for (var topic : members.subscriptions().keySet()) {
            boolean isMissing =
                    starts.known(group, topic).isEmpty() && parts.topics().find(topic) != null;
            if (isMissing && (isPush || starts.hasConsumed(group, topic)))
                request(starts.registeredOptions(group, topic));
        }
    }

    /// Returns true if a client has not asked for a queue's end, but committed an offset before it. That is what a
    /// client does that starts at the oldest message.
    private boolean isReadingHistory(String group, String topic, ShardStart start) {
        return starts.queuesOf(topic).stream()
                .anyMatch(queue ->
                        parts.machine().offset(group, queue).orElse(Long.MAX_VALUE) < start.offsetIn(queue.queueId()));
    }

    private void request(StartOptions options) {
        if (requestCount >= MAX_REQUESTS) return;
        requestCount++;
        starts.store(options, _ -> requestCount--);
    }
}
