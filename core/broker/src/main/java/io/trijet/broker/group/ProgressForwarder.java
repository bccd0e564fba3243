// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;

/// Forwards to a new leader the offsets that consumers committed to this follower while there was no leader.
///
/// Owned by the shard's lane. Forwarding starts once this log has a record of the leader's term: if the leader lacked
/// messages that were consumed here, they have been truncated by then, and these offsets with them. The leader is
/// queried first, so that a consumer that has since committed a higher offset there is not set back. Failed commits are
/// retried while there is a leader.
final class ProgressForwarder {
    /// The extension field of `UPDATE_CONSUMER_OFFSET` that makes the leader apply the commit only if it raises the
    /// group's offset.
    static final String IF_FURTHER = "trijetIfFurther";

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Tunable MAX_AT_ONCE = new Tunable("ProgressForwarder.MAX_AT_ONCE", 32, 1);

    /// Identifies a consumer group's offset in a queue.
    record OffsetKey(String group, QueueKey queue) {
        Fields.Builder fields() {
            return Fields.builder()
                    .add("consumerGroup", group)
                    .add("topic", queue.topic())
                    .add("queueId", queue.queueId());
        }
    }

    private final ShardContext context;
    private final Log log;
    private final RequestRouter router;
    private final SequencedMap<OffsetKey, Long> waiting = new LinkedHashMap<>();
    private final Map<OffsetKey, Long> inFlight = new LinkedHashMap<>();
    /// A counter of leader changes. Callbacks from an earlier round are ignored.
    private int round;

    ProgressForwarder(ShardContext context, RequestRouter router, Log log) {
        this.context = context;
        this.log = log;
        this.router = router;
    }

    /// Starts forwarding the offsets to the leader of `term`.
    void begin(long term, Map<OffsetKey, Long> offsets) {
        stop();
        waiting.putAll(offsets);
        if (!waiting.isEmpty()) awaitLeadersLog(round, term);
    }

    /// Stops forwarding, and returns the offsets that the leader has not acknowledged.
    Map<OffsetKey, Long> end() {
        stop();
        var rest = new LinkedHashMap<>(waiting);
        waiting.clear();
        return rest;
    }

    private void stop() {
        round++;
        waiting.putAll(inFlight);
        inFlight.clear();
    }

    private void later(int startRound, Runnable then) {
        context.after(RETRY_NANOS, () -> {
            if (startRound == round) then.run();
        });
    }

    /// Waits until the local log has a record of `term`, and then starts forwarding. Every leader appends a record
    /// at the start of its term.
    private void awaitLeadersLog(int startRound, long term) {
        if (log.lastPoint().term() == term) forwardNext();
        else later(startRound, () -> awaitLeadersLog(startRound, term));
    }

    private void forwardNext() {
        while (inFlight.size() < context.tuned(MAX_AT_ONCE) && !waiting.isEmpty()) {
            var next = waiting.pollFirstEntry();
            inFlight.put(next.getKey(), next.getValue());
            query(next.getKey(), next.getValue());
        }
    }

    private void query(OffsetKey key, long offset) {
        var fields = key.fields().add("setZeroIfNotFound", false).build();
        send(RequestCode.QUERY_CONSUMER_OFFSET, key, fields, answer -> {
            boolean isKnown = answer.code() == ResponseCode.SUCCESS;
            if (isKnown && isFurther(answer, offset)) done(key);
            else if (isKnown || answer.code() == ResponseCode.QUERY_NOT_FOUND) commit(key, offset);
            else rejected(key, answer.code());
        });
    }

    private static boolean isFurther(Frame answer, long offset) {
        var known = answer.fields().get("offset");
        return known != null && Long.parseLong(known) >= offset;
    }

    private void commit(OffsetKey key, long offset) {
        var fields =
                key.fields().add("commitOffset", offset).add(IF_FURTHER, true).build();
        send(RequestCode.UPDATE_CONSUMER_OFFSET, key, fields, answer -> {
            if (answer.code() == ResponseCode.SUCCESS) done(key);
            else rejected(key, answer.code());
        });
    }

    private void send(int code, OffsetKey key, Fields fields, Consumer<Frame> then) {
        int startRound = round;
        router.sendToOwnShard(context, code, fields, answer -> {
            if (startRound != round) return;
            answer.ifPresentOrElse(then, () -> retry(key));
        });
    }

    private void rejected(OffsetKey key, int code) {
        switch (code) {
            case ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.INVALID_PARAMETER,
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> done(key);
            default -> retry(key);
        }
    }

    private void done(OffsetKey key) {
        inFlight.remove(key);
        forwardNext();
    }

    /// Retries an offset after a delay, during which it still counts as in flight.
    private void retry(OffsetKey key) {
        later(round, () -> {
            var offset = inFlight.get(key);
            if (offset != null) query(key, offset);
        });
    }
}
