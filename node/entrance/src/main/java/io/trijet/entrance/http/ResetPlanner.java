// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.OffsetReset;
import io.trijet.api.answer.OffsetReset.QueueReset;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.name.Names;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Computes the offsets to which a reset would move a consumer group, and what the group would skip or receive again.
/// Read-only.
record ResetPlanner(NodeQueries node, ClusterQueries cluster) {
    /// Where the group is to go on.
    sealed interface Target {
        record Start() implements Target {}

        record End() implements Target {}

        /// At the first message that was stored then or later.
        record Time(long epochMillis) implements Target {}

        record Offset(long queueOffset) implements Target {}
    }

    /// Without a topic: all that the group consumes, but not its retries.
    record Queues(Optional<String> topic, Optional<String> brokerName, OptionalInt queueId) {
        boolean has(MessageQueue queue) {
            return topic.map(queue.topic()::equals).orElse(!Names.isRetryTopic(queue.topic()))
                    && brokerName.orElse(queue.brokerName()).equals(queue.brokerName())
                    && queueId.orElse(queue.queueId()) == queue.queueId();
        }
    }

    OffsetReset plan(String group, Queues wanted, Target target) {
        var fields = Fields.builder().add("consumerGroup", group);
        wanted.topic.ifPresent(topic -> fields.add("topic", topic));
        var request = fields.build();
        var resets = new ArrayList<QueueReset>();
        for (var shard : node.requiredView().shards()) {
            if (!wanted.brokerName.orElse(shard.name()).equals(shard.name())) continue;
            // The leader's: a follower may not have the group's last commits.
            var leader = shard.replication().leader().orElseThrow(() -> unanswered(shard.name()));
            var stats = cluster.askMember(
                            leader, shard.name(), RequestCode.GET_CONSUME_STATS, request, ConsumeStats::fromJson)
                    .await()
                    .orElseThrow(() -> unanswered(shard.name()));
            var asked = stats.queues().entrySet().stream()
                    .filter(each -> wanted.has(each.getKey()))
                    .map(each -> reset(each.getKey(), each.getValue(), target))
                    .toList();
            for (var reset : asked) resets.add(reset.get());
        }
        if (resets.isEmpty())
            throw new Problem(
                    404,
                    "No such queue",
                    "group " + group + " does not consume such a queue",
                    "trijet group describe " + group
                            + " lists its queues; specify the topic for a group that has not consumed yet");
        return new OffsetReset(group, resets);
    }

    private Supplier<QueueReset> reset(MessageQueue queue, ConsumeStats.Progress now, Target target) {
        var first = offset(queue, RequestCode.GET_MIN_OFFSET, about(queue));
        LongSupplier wanted = switch (target) {
            case Target.Start _ -> first;
            case Target.End _ -> now::brokerOffset;
            case Target.Time(long epochMillis) ->
                offset(
                        queue,
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        about(queue).add("timestamp", epochMillis));
            case Target.Offset(long queueOffset) -> () -> queueOffset;
        };
        return () -> of(queue, now, first.getAsLong(), wanted.getAsLong());
    }

    /// `first` is the oldest offset that is kept. What retention has deleted is neither skipped nor repeated.
    static QueueReset of(MessageQueue queue, ConsumeStats.Progress now, long first, long wanted) {
        long to = Math.clamp(wanted, first, Math.max(first, now.brokerOffset()));
        long consumed = Math.max(first, now.consumerOffset());
        return new QueueReset(
                queue.topic(),
                queue.brokerName(),
                queue.queueId(),
                now.oldestOffset(),
                to,
                Math.max(0, to - consumed),
                Math.max(0, consumed - to));
    }

    private static Fields.Builder about(MessageQueue queue) {
        return Fields.builder().add("topic", queue.topic()).add("queueId", queue.queueId());
    }

    private LongSupplier offset(MessageQueue queue, int code, Fields.Builder fields) {
        var asked = cluster.begin(queue.brokerName(), code, fields.build(), Response.NO_BODY, ClusterQueries.OPERATOR);
        return () -> asked.await()
                .filter(answer -> answer.code() == ResponseCode.SUCCESS)
                .map(answer -> Long.parseLong(String.valueOf(answer.fields().get("offset"))))
                .orElseThrow(() -> unanswered(queue.brokerName()));
    }

    private static Problem unanswered(String shard) {
        return new Problem(
                503,
                "No answer",
                "the leader of " + shard + " is not responding; nothing was changed",
                "trijet status shows whether it has a leader");
    }
}
