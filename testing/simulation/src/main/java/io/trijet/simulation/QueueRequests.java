// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// The requests that a consumer's process makes for one queue.
record QueueRequests(ClientProcess process, String group, QueueId queue) {
    /// The number of cached messages above which pulls stop. This and `BATCH_COUNT` are scaled down from the
    /// official clients' 1,000 and 32.
    static final int MAX_CACHED = 10;

    static final int BATCH_COUNT = 4;
    static final long FLOW_CONTROL_MILLIS = 200;
    static final long HOLD_MILLIS = 15_000;

    /// The result of a pull. With `isMoved`, the broker has rejected the offset.
    record Pulled(List<StoredMessage> messages, long nextOffset, boolean isMoved) {}

    void request(SimulatedClient.RequestSpec request, Consumer<Optional<Frame>> then) {
        process.request(queue.broker(), request, then);
    }

    /// Sends a request that the broker may hold for up to `HOLD_MILLIS`.
    void poll(SimulatedClient.RequestSpec request, Consumer<Optional<Frame>> then) {
        request(
                new SimulatedClient.RequestSpec(
                        request.code(), request.fields(), request.body(), 2 * HOLD_MILLIS * RunPlan.MILLI),
                then);
    }

    /// Reads the group's offset, retrying on failure. Passes 0 to `then` if the group has none.
    void readOffset(LongConsumer then) {
        request(ClientRequests.of(RequestCode.QUERY_CONSUMER_OFFSET, fields()), response -> {
            if (ClientProcess.isSuccess(response))
                then.accept(SimulatedConsumer.number(response.orElseThrow(), "offset"));
            else if (response.isPresent() && response.get().code() == ResponseCode.QUERY_NOT_FOUND) then.accept(0);
            else process.after(ClientProcess.BACKOFF_MILLIS, () -> readOffset(then));
        });
    }

    void commit(long offset) {
        process.sendOneWay(queue.broker(), RequestCode.UPDATE_CONSUMER_OFFSET, fields().add("commitOffset", offset));
    }

    /// Pulls from `offset`, and also commits `commitOffset` if it is positive. On failure, runs `again` after a
    /// backoff.
    void pull(long offset, int sysFlag, long commitOffset, Consumer<Pulled> then, Runnable again) {
        int flags = sysFlag | PullSysFlag.SUSPEND | (commitOffset > 0 ? PullSysFlag.COMMIT_OFFSET : 0);
        int code = PullSysFlag.has(flags, PullSysFlag.LITE_PULL)
                ? RequestCode.LITE_PULL_MESSAGE
                : RequestCode.PULL_MESSAGE;
        var request = ClientRequests.of(
                code, SimulatedConsumer.pull(fields(), offset, BATCH_COUNT, flags, HOLD_MILLIS), Response.NO_BODY);
        poll(
                ClientRequests.with(request, "commitOffset", Long.toString(commitOffset)),
                response -> response.flatMap(QueueRequests::pulled)
                        .ifPresentOrElse(then, () -> process.after(ClientProcess.BACKOFF_MILLIS, again)));
    }

    private static Optional<Pulled> pulled(Frame response) {
        return switch (response.code()) {
            case ResponseCode.SUCCESS,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED ->
                Optional.of(new Pulled(
                        ClientRequests.messages(response.withBody(HeapBytes.copyOf(response.body()))),
                        SimulatedConsumer.number(response, "nextBeginOffset"),
                        response.code() == ResponseCode.PULL_OFFSET_MOVED));
            default -> Optional.empty();
        };
    }

    void lock(Consumer<Boolean> isLocked) {
        request(
                ClientRequests.lock(RequestCode.LOCK_BATCH_MQ, group, process.id, queue),
                response -> isLocked.accept(ClientProcess.isSuccess(response)
                        && !LockedQueues.fromJson(
                                        Json.read(response.orElseThrow().body()))
                                .queues()
                                .isEmpty()));
    }

    void unlock() {
        request(ClientRequests.lock(RequestCode.UNLOCK_BATCH_MQ, group, process.id, queue), _ -> {});
    }

    /// Sends a failed message back for a retry. If that fails, sends a copy directly to the retry topic.
    void sendBack(StoredMessage message, Consumer<Boolean> isStored) {
        var id = ClientRequests.id(message);
        var request = ClientRequests.sendBack(group, message, Subscriber.MAX_RETRIES);
        request(ClientRequests.with(request, "originMsgId", id), response -> {
            if (ClientProcess.isSuccess(response)) isStored.accept(true);
            else request(retryCopy(message), sent -> isStored.accept(ClientProcess.isSuccess(sent)));
        });
    }

    private SimulatedClient.RequestSpec retryCopy(StoredMessage message) {
        var topic = message.properties().get(PropertyNames.RETRY_TOPIC).orElse(message.topic());
        var properties = MessageProperties.of(PropertyNames.RETRY_TOPIC, topic)
                .with(PropertyNames.DELAY_LEVEL, Integer.toString(3 + message.reconsumeTimes()));
        var retries = new QueueId(queue.broker(), Names.retryTopic(group), 0);
        var send = ClientRequests.send(retries, ClientRequests.id(message), 8, properties);
        return ClientRequests.with(send, "j", Integer.toString(message.reconsumeTimes() + 1));
    }

    private Fields.Builder fields() {
        return SimulatedConsumer.queueFields(group, queue);
    }
}
