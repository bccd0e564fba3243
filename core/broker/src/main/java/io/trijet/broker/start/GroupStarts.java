// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.protocol.RequestCode;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.StartOptions;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Finds where a consumer group starts in this shard's queues, and has the first shard store that start if there is
/// none. Owned by the shard's lane.
public final class GroupStarts {
    /// How long requests that can do without a stored start do not wait for one, after an attempt has failed.
    private static final long FAILED_NANOS = 5_000_000_000L;

    private final ShardContext context;
    private final StartParts parts;
    private final FirstOffsets firstOffsets;
    private OptionalLong failedNanos = OptionalLong.empty();

    public GroupStarts(ShardContext context, StartParts parts, FirstOffsets firstOffsets) {
        this.context = context;
        this.parts = parts;
        this.firstOffsets = firstOffsets;
    }

    /// Returns whether the feature level allows storing starts.
    public boolean isEnabled() {
        return parts.isEnabled();
    }

    /// Returns true if the default policy would skip messages in this queue: it has some, but not its first.
    public boolean hasHistory(QueueKey queue) {
        return parts.queues().minOffset(queue) < parts.queues().maxOffset(queue) && !firstOffsets.isWhole(queue);
    }

    /// Returns true if the group has an offset in the topic on this shard, or has asked an earlier version for one.
    boolean hasConsumed(String group, String topic) {
        parts.machine().flushOffsets();
        var state = parts.machine().state();
        return !QueueKey.ofTopic(state.offsetsOf(group), topic).isEmpty()
                || state.queueCountsAtStart(group, topic).isPresent();
    }

    /// Returns what the group's registration says about its policy. Only a time counts: lite pull consumers register
    /// with the default whatever their policy is, and the members of a group may differ.
    public StartOptions registeredOptions(String group, String topic) {
        var members = parts.memberships().of(group);
        if (members == null || !members.subscriptions().containsKey(topic))
            return new StartOptions(group, topic, Policy.UNSUBSCRIBED);
        boolean wantsTime = members.first().from() == ConsumeFrom.CONSUME_FROM_TIMESTAMP;
        return new StartOptions(group, topic, wantsTime ? Policy.UNKNOWN_TIME : Policy.UNKNOWN);
    }

    boolean hasMembers(String group) {
        return parts.memberships().of(group) != null;
    }

    /// Returns true if a member's next lookup shows the group's policy. A consumer that assigns its queues itself looks
    /// up offsets for other purposes too. One that starts at the oldest message looks up none.
    boolean showsPolicy(String group, String topic) {
        var members = parts.memberships().of(group);
        return members != null
                && members.subscriptions().containsKey(topic)
                && members.first().from() != ConsumeFrom.CONSUME_FROM_FIRST_OFFSET;
    }

    /// Passes the group's start to `whenKnown` once it is stored, or empty if a shard that it depends on does not
    /// respond. If `isOptional`, the caller would start at the oldest message anyway, and does not wait through an
    /// outage.
    public void find(StartOptions options, boolean isOptional, Consumer<Optional<ShardStart>> whenKnown) {
        var known = known(options.group(), options.topic());
        if (known.isPresent() && StartRule.isSettled(known.get().isDecided(), options.policy())) {
            whenKnown.accept(known);
        } else if (isOptional && hasJustFailed()) {
            whenKnown.accept(Optional.empty());
        } else {
            store(options, whenKnown);
        }
    }

    /// Returns the start that this node's catalog has. A group reads all of its own retries.
    Optional<ShardStart> known(String group, String topic) {
        if (topic.equals(Names.retryTopic(group))) return Optional.of(ShardStart.OLDEST);
        return Optional.ofNullable(parts.catalog().get().starts().of(group, topic))
                .map(start -> ShardStart.of(start, context.number()));
    }

    private boolean hasJustFailed() {
        return failedNanos.isPresent() && context.clock().nanos() - failedNanos.getAsLong() < FAILED_NANOS;
    }

    void store(StartOptions options, Consumer<Optional<ShardStart>> whenKnown) {
        var fields = options.fields().add("shard", context.number()).build();
        var self = context.config().own().broker();
        parts.router().send(0, RequestCode.STORE_START, fields, self, context.lane(), response -> {
            var start = ShardStart.read(response);
            failedNanos = start.isEmpty() ? OptionalLong.of(context.clock().nanos()) : OptionalLong.empty();
            whenKnown.accept(start);
        });
    }

    /// Returns the offset at which the group starts in the queue. A start beyond the queue's end is void, because the
    /// messages that it counted were lost.
    public long offsetIn(QueueKey queue, ShardStart start) {
        long offset = start.offsetIn(queue.queueId());
        return offset == 0 || offset > parts.queues().maxOffset(queue)
                ? parts.queues().minOffset(queue)
                : offset;
    }

    /// Returns true if the group's start in this queue depends on a policy that its client has yet to show.
    public boolean awaitsPolicy(QueueKey queue, ShardStart start, StartOptions options) {
        return !start.isDecided() && (options.policy() == Policy.UNKNOWN_TIME || start.offsetIn(queue.queueId()) > 0);
    }

    /// Commits a decided start as the group's offset in each of the topic's queues in which it has none, so that its
    /// lag counts from there. Returns false if some of those offsets are still missing.
    public boolean adopt(String group, String topic, ShardStart start) {
        var unstarted = queuesOf(topic).stream()
                .filter(queue -> parts.machine().offset(group, queue).isEmpty())
                .toList();
        if (unstarted.isEmpty()) return true;
        if (!start.isDecided()
                || !parts.mayLog()
                || parts.machine().fault(group, unstarted).isPresent()) return false;
        for (var queue : unstarted) parts.machine().commitOffset(group, queue, offsetIn(queue, start));
        return true;
    }

    List<QueueKey> queuesOf(String topic) {
        var config = parts.topics().find(topic);
        return IntStream.range(0, config == null ? 0 : config.readQueues())
                .mapToObj(id -> new QueueKey(topic, id))
                .toList();
    }
}
