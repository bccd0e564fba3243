// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.ConsumerRequest.QueryConsumerOffset;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Requests for the queues of one cluster. It reads as consumer group `reader`.
record SiteQueues(SiteCalls calls, String reader, SharedPages pages, MirrorTimer timer, Tuning tuning) {
    /// The number of messages requested per pull. Brokers return fewer by default.
    private static final Tunable MAX_MESSAGES = new Tunable("SiteQueues.MAX_MESSAGES", 1_000, 4);
    /// The version code of RocketMQ 5.0.0. Earlier brokers ignore `setZeroIfNotFound`.
    private static final int FIRST_EXACT_OFFSET_VERSION = 413;
    private static final long WAIT_MILLIS = 15_000;
    private static final long PULL_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();
    /// The timeout added to a send per byte, which allows for a link of 50 KB/s.
    private static final long NANOS_PER_BYTE = 20_000;
    private static final Set<Integer> NO_MESSAGES =
            Set.of(ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED);

    /// The response to a pull. `end` is the end of the queue on the responding replica. `isMoved` is true if the
    /// requested offset is outside the queue.
    record Pulled(List<StoredMessage> messages, long nextOffset, long begin, long end, boolean isMoved) {}

    /// The offset range of a queue. Every message acknowledged before the query lies below `end`.
    record Extent(long begin, long end) {}

    CompletableFuture<Pulled> read(MessageQueue queue, long offset) {
        return pull(queue, offset, tuning.get(MAX_MESSAGES), 0);
    }

    CompletableFuture<Pulled> read(MessageQueue queue, long offset, int maxCount) {
        return pull(queue, offset, maxCount, 0);
    }

    /// Pulls from the offset with a long poll.
    CompletableFuture<Pulled> await(MessageQueue queue, long offset) {
        return pull(queue, offset, tuning.get(MAX_MESSAGES), WAIT_MILLIS);
    }

    /// Pulls messages from the queue. If a valid offset is rejected with `PULL_OFFSET_MOVED`, retries with the
    /// admin tools' consumer group. This works around older Trijet versions, which return that code to all other
    /// groups after a forced recovery.
    private CompletableFuture<Pulled> pull(MessageQueue queue, long offset, int max, long waitMillis) {
        return pull(reader, queue, offset, max, waitMillis)
                .thenCompose(pulled -> pulled.isMoved && offset >= pulled.begin && offset <= pulled.end
                        ? pull(Names.TOOLS_GROUP, queue, offset, max, waitMillis)
                        : completedFuture(pulled));
    }

    private CompletableFuture<Pulled> pull(String group, MessageQueue queue, long offset, int max, long waitMillis) {
        var fields = queueFields(queue)
                .add("bname", queue.brokerName())
                .add("consumerGroup", group)
                .add(PullSysFlag.OFFSET_VERIFIED, true)
                .add("queueOffset", offset)
                .add("maxMsgNums", max)
                .add("sysFlag", PullSysFlag.SUBSCRIPTION | (waitMillis > 0 ? PullSysFlag.SUSPEND : 0))
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", waitMillis)
                .add("subscription", "*")
                .add("subVersion", 0)
                .add("expressionType", Subscription.TAG);
        var call = new MirrorLink.Call(RequestCode.PULL_MESSAGE, fields.build(), Response.NO_BODY, PULL_TIMEOUT_NANOS);
        return calls.leader(
                queue.brokerName(),
                call,
                NO_MESSAGES,
                response -> new Pulled(
                        MessageCodec.decodeAll(response.body()),
                        SiteCalls.number(response, "nextBeginOffset"),
                        SiteCalls.number(response, "minOffset"),
                        SiteCalls.number(response, "maxOffset"),
                        response.code() == ResponseCode.PULL_OFFSET_MOVED));
    }

    QueueScan scan(MessageQueue queue) {
        return pages.scan(queue, offset -> page(queue, offset));
    }

    private CompletableFuture<QueueScan.Page> page(MessageQueue queue, long offset) {
        long askedNanos = timer.nanos();
        return read(queue, offset).thenApply(pulled -> {
            var entries = pulled.messages.stream()
                    .map(message -> QueueScan.Entry.of(queue, message))
                    .toList();
            long end = pulled.nextOffset;
            return new QueueScan.Page(entries, end, () -> checkPage(queue, entries, end, askedNanos));
        });
    }

    private CompletableFuture<Void> checkPage(
            MessageQueue queue, List<QueueScan.Entry> entries, long end, long askedNanos) {
        if (timer.nanos() - askedNanos < MirrorParts.HISTORY_CHANGE.toNanos()) return Steps.done();
        var places = entries.stream().map(QueueScan.Entry::place).toList();
        return new PlaceLookup(this, queue.topic())
                .find(queue, end - 1, entry -> places.contains(entry.place()))
                .thenAccept(result -> {
                    if (result instanceof PlaceLookup.Result.Missing) throw SiteException.changed(queue);
                });
    }

    /// Sends a batch, and returns the queue offset of its first message.
    CompletableFuture<Long> send(MessageQueue queue, CopyBatch batch, long nowMillis) {
        var first = batch.parts().getFirst();
        // A single message is not wrapped in a batch, whose overhead could exceed the destination's size limit.
        boolean isBatch = batch.parts().size() > 1;
        var properties = (isBatch ? MessageProperties.NONE : first.properties()).with(PropertyNames.WAIT, "true");
        return send(
                queue.brokerName(),
                new Request.Send(
                        reader,
                        queue.topic(),
                        // With a template, a send would recreate a deleted topic without its
                        // type.
                        queue.topic(),
                        1,
                        queue.queueId(),
                        batch.sysFlag(),
                        nowMillis,
                        first.flag(),
                        properties,
                        0,
                        OptionalInt.empty(),
                        isBatch,
                        isBatch ? BatchBody.encode(batch.parts()) : first.body()));
    }

    CompletableFuture<Long> send(String broker, Request.Send send) {
        var call = new MirrorLink.Call(
                send.isBatch() ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2,
                Fields.builder()
                        .addAll(RequestEncoder.frame(send).fields())
                        .add("k", false)
                        .add("n", broker)
                        .build(),
                send.body(),
                SiteCalls.TIMEOUT_NANOS + send.body().byteSize() * NANOS_PER_BYTE);
        return calls.leader(broker, call, Set.of(), response -> SiteCalls.number(response, "queueOffset"));
    }

    CompletableFuture<Long> end(MessageQueue queue) {
        return offset(queue, RequestCode.GET_MAX_OFFSET, queueFields(queue));
    }

    CompletableFuture<Extent> extent(MessageQueue queue) {
        return offset(queue, RequestCode.GET_MIN_OFFSET, queueFields(queue)).thenCombine(end(queue), Extent::new);
    }

    /// Returns the offset of the first message that was stored at the given time or later.
    CompletableFuture<Long> offsetAt(MessageQueue queue, long epochMillis) {
        return offset(
                queue,
                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                queueFields(queue).add("timestamp", epochMillis));
    }

    /// Returns the group's committed offset, or -1 if it has none.
    CompletableFuture<Long> committed(String group, MessageQueue queue) {
        return queryCommitted(group, queue, false, response -> SiteCalls.number(response, "offset"));
    }

    /// Like `committed`, but fails if Trijet could still lose the offset in a failover.
    CompletableFuture<Long> durablyCommitted(String group, MessageQueue queue) {
        return queryCommitted(group, queue, true, response -> SiteCalls.number(response, "offset"));
    }

    /// Returns the group's committed offset, or -1 if it may have none. RocketMQ 4 can report 0 for a group that
    /// has never committed, so its 0 becomes -1. The caller then commits explicitly; otherwise the group could
    /// later start at the end of the queue. Fails as `durablyCommitted` does.
    CompletableFuture<Long> surelyCommitted(String group, MessageQueue queue) {
        return queryCommitted(group, queue, true, response -> {
            long offset = SiteCalls.number(response, "offset");
            return offset == 0 && response.version() < FIRST_EXACT_OFFSET_VERSION ? -1 : offset;
        });
    }

    private CompletableFuture<Long> queryCommitted(
            String group, MessageQueue queue, boolean mustBeDurable, SiteCalls.Reading<Long> reading) {
        var fields = queueFields(queue).add("consumerGroup", group).add("setZeroIfNotFound", false);
        if (mustBeDurable) fields.add(QueryConsumerOffset.DURABLE_ONLY, true);
        var asked = calls.leader(queue.brokerName(), RequestCode.QUERY_CONSUMER_OFFSET, fields, reading);
        return Steps.orIf(asked, SiteException.Kind.NOT_FOUND, -1L);
    }

    /// Commits the group's offset. The response may arrive before the offset is durable; read it back with
    /// `durablyCommitted` to confirm.
    CompletableFuture<Long> commit(String group, MessageQueue queue, long offset) {
        return calls.leader(
                queue.brokerName(),
                RequestCode.UPDATE_CONSUMER_OFFSET,
                queueFields(queue)
                        .add("consumerGroup", group)
                        .add("commitOffset", offset)
                        .add(PullSysFlag.OFFSET_VERIFIED, true),
                _ -> offset);
    }

    private CompletableFuture<Long> offset(MessageQueue queue, int code, Fields.Builder fields) {
        return calls.leader(queue.brokerName(), code, fields, response -> SiteCalls.number(response, "offset"));
    }

    private static Fields.Builder queueFields(MessageQueue queue) {
        return Fields.builder().add("topic", queue.topic()).add("queueId", queue.queueId());
    }
}
