// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.config.Limit;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.topic.ClusterTopics;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stands in for `GroupStarts` until an upgrade is finished, and answers nodes of earlier versions. Distinguishes a
/// queue that was added after a consumer group started from one that the group has merely not reached yet. A new group
/// may skip the history of a queue, but must not skip anything in a queue that was added later.
///
/// Owned by the shard's lane. When a group first asks a shard where to start in a topic, the shard records the topic's
/// queue count on every shard. The earliest record applies, whichever shard has it. A group that has offsets but no
/// such record is taken to have started before every queue in which it has no offset.
public final class InferredStarts {
    /// The extension field that turns `QUERY_CONSUMER_OFFSET` into a query between shards. It holds a shard number.
    /// The response says how many queues the topic had on that shard when the group began consuming it.
    static final String QUEUES_OF_SHARD = "trijetQueuesOfShard";

    private static final int NONE_ADDED = Integer.MAX_VALUE;

    private final ShardContext context;
    private final StateMachine machine;
    private final ClusterTopics topics;
    private final RequestRouter router;
    private final FeatureLevel level;

    public InferredStarts(
            ShardContext context,
            StateMachine machine,
            ClusterTopics topics,
            RequestRouter router,
            FeatureLevel level) {
        this.context = context;
        this.machine = machine;
        this.topics = topics;
        this.router = router;
        this.level = level;
    }

    /// Returns true if the feature level allows recording which queues existed when a group began consuming.
    /// Otherwise no queue is treated as newer than the group.
    public boolean isEnabled() {
        return level.current() >= FeatureLevel.OWNERSHIP;
    }

    /// Records how many queues the topic has when the group begins consuming it, so that queues added later are
    /// read from their start. Does nothing if the group has already begun on this shard, so call this before it
    /// gets its first offset. If the record is lost, the group may receive older messages, but skips none.
    public void record(String group, String topic) {
        boolean hasRoom =
                machine.state().startCount() < context.config().limits().count(Limit.MAX_CONSUMER_OFFSETS)
                        && machine.admission().freeBytes() > 0;
        if (!isEnabled()
                || !hasRoom
                || queueCountAtStart(group, topic, context.number()).isPresent()) return;
        var onEach = topics.onEach(topic);
        var counts = context.config().shards().stream()
                .map(onEach::get)
                .map(config -> config == null ? 0 : config.readQueues())
                .toList();
        machine.propose(new StateChange.GroupStarted(group, topic, counts), AppendListener.NOBODY);
    }

    /// Returns true if the group has an offset in any queue of the topic on this shard.
    public boolean hasOffsets(String group, String topic) {
        var fromTopicOn = machine.state().offsetsOf(group).tailMap(new QueueKey(topic, 0));
        return !fromTopicOn.isEmpty() && fromTopicOn.firstKey().topic().equals(topic);
    }

    /// Finds the lowest id among this shard's queues that were added after the group began consuming the topic. The
    /// group may have begun on another shard, so those are queried too; the result is empty if one does not
    /// respond. The search ends early once the queue `lowestId` is known to be an added one.
    public void findFirstAdded(String group, String topic, int lowestId, Consumer<OptionalInt> whenKnown) {
        if (!isEnabled()) {
            whenKnown.accept(OptionalInt.of(NONE_ADDED));
            return;
        }
        var onEach = topics.onEach(topic);
        var names = context.config().shards();
        var others = new ArrayDeque<Integer>();
        for (int shard = 0; shard < names.size(); shard++) {
            boolean servesTopic = onEach.containsKey(names.get(shard))
                    && !context.config().added().isComing(shard);
            if (servesTopic && shard != context.number()) others.add(shard);
        }
        int known = queueCountAtStart(group, topic, context.number()).orElse(NONE_ADDED);
        queryNext(new Inquiry(group, topic, lowestId, others, whenKnown), known);
    }

    private record Inquiry(
            String group, String topic, int lowestId, Queue<Integer> shards, Consumer<OptionalInt> whenKnown) {}

    private void queryNext(Inquiry inquiry, int firstAdded) {
        var shard = inquiry.shards.poll();
        if (shard == null || firstAdded <= inquiry.lowestId) {
            inquiry.whenKnown.accept(OptionalInt.of(firstAdded));
            return;
        }
        var fields = Fields.builder()
                .add("consumerGroup", inquiry.group)
                .add("topic", inquiry.topic)
                .add("queueId", 0)
                .add(QUEUES_OF_SHARD, context.number())
                .build();
        var self = context.config().own().broker();
        router.send(shard, RequestCode.QUERY_CONSUMER_OFFSET, fields, self, context.lane(), answer -> {
            var count = countIn(answer);
            if (count.isPresent()) queryNext(inquiry, Math.min(firstAdded, count.getAsInt()));
            else inquiry.whenKnown.accept(OptionalInt.empty());
        });
    }

    private static OptionalInt countIn(Optional<Frame> answer) {
        if (answer.isEmpty() || answer.get().code() != ResponseCode.SUCCESS) return OptionalInt.empty();
        return number(answer.get().fields().get("queueCount"));
    }

    /// Builds the response to a queue count query from the shard whose number is `requester`.
    Response answer(String group, String topic, String requester) {
        var shard = number(requester);
        if (shard.isEmpty())
            return Response.reject(ResponseCode.INVALID_PARAMETER, QUEUES_OF_SHARD + " is not a number");
        int count = queueCountAtStart(group, topic, shard.getAsInt()).orElse(NONE_ADDED);
        return Response.ok(Fields.builder().add("queueCount", count).build());
    }

    private static OptionalInt number(@Nullable String text) {
        try {
            int number = text == null ? -1 : Integer.parseInt(text);
            return number < 0 ? OptionalInt.empty() : OptionalInt.of(number);
        } catch (NumberFormatException _) {
            return OptionalInt.empty();
        }
    }

    /// Returns the number of queues that the topic had on `shard` when the group started on this shard, or empty if
    /// it has not started here.
    private OptionalInt queueCountAtStart(String group, String topic, int shard) {
        var counts = machine.state().queueCountsAtStart(group, topic);
        if (counts.isPresent())
            return OptionalInt.of(shard < counts.get().size() ? counts.get().get(shard) : 0);
        return hasOffsets(group, topic) ? OptionalInt.of(0) : OptionalInt.empty();
    }
}
