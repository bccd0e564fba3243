// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.AckMessageResponse;
import io.trijet.grpc.wire.AckMessageResultEntry;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.session.call.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// A version 5 push consumer or simple consumer, which passes received messages to a listener.
final class GrpcConsumer {
    private static final long POLL_MILLIS = 5000;
    private static final long INVISIBLE_MILLIS = 10_000;
    /// The backoff after a failed receive. Official clients wait one second, but exactly that would always coincide
    /// with a node's once-a-second append.
    private static final long RETRY_NANOS = 1037 * RunPlan.MILLI;

    /// The group, topic and type of a consumer.
    record Source(String group, String topic, boolean isPush) {}

    final GrpcClient client;

    private final Source source;
    private final BiConsumer<GrpcConsumer, List<Message>> listener;
    private final Consumer<String> violated;
    private final Set<String> polled = new TreeSet<>();
    private int attempts;
    private boolean isFull;

    /// Creates a consumer that passes the messages of each non-empty response to `listener`.
    GrpcConsumer(
            GrpcClient client,
            Source source,
            BiConsumer<GrpcConsumer, List<Message>> listener,
            Consumer<String> violated) {
        this.client = client;
        this.source = source;
        this.listener = listener;
        this.violated = violated;
    }

    static Resource named(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    /// Starts receiving. A push consumer polls all broker names concurrently; a simple consumer polls them in turn.
    GrpcConsumer start() {
        return start(_ -> {});
    }

    /// Starts receiving, and passes the nodes' telemetry commands to `commands`.
    GrpcConsumer start(Consumer<TelemetryCommand> commands) {
        var settings = Settings.newBuilder()
                .setClientType(source.isPush ? ClientType.PUSH_CONSUMER : ClientType.SIMPLE_CONSUMER);
        settings.getSubscriptionBuilder().setGroup(named(source.group));
        client.register(settings.build(), commands);
        var names = client.cluster.shards();
        for (int shard = 0; shard < (source.isPush ? names.size() : 1); shard++)
            receive(shard, client.connection(), ++attempts);
        return this;
    }

    /// Returns true if the consumer's group has an offset on each of the cluster's initial broker names.
    boolean hasStarted() {
        return polled.containsAll(client.cluster.initialShards());
    }

    /// Stops sending receive requests, as a client with a full cache does.
    void stopReceiving() {
        isFull = true;
    }

    static ReceiveMessageRequest.Builder request(Source source, String brokerName) {
        var request = ReceiveMessageRequest.newBuilder()
                .setGroup(named(source.group))
                .setAutoRenew(source.isPush)
                .setBatchSize(16)
                .setLongPollingTimeout(Times.duration(POLL_MILLIS));
        request.getMessageQueueBuilder()
                .setTopic(named(source.topic))
                .getBrokerBuilder()
                .setName(brokerName);
        return source.isPush ? request : request.setInvisibleDuration(Times.duration(INVISIBLE_MILLIS));
    }

    private void receive(int shard, Optional<GrpcLine> line, int attempt) {
        if (isFull) return;
        var name = client.cluster.shards().get(shard);
        var request = request(source, name).setAttemptId(client.id + "-" + attempt);
        if (!polled.contains(name)) request.setLongPollingTimeout(Times.duration(0));
        else if (!source.isPush && client.sdk == GrpcClient.Sdk.GO) request.clearLongPollingTimeout();
        client.call(line, request.build(), POLL_MILLIS * RunPlan.MILLI + GrpcClient.TIMEOUT_NANOS, answer -> {
            boolean isServed = answer.is(Code.OK) || answer.is(Code.MESSAGE_NOT_FOUND);
            if (isServed) polled.add(name);
            if (answer.status().getMessage().startsWith("[QUOTA]"))
                violated.accept(client.id + " received a quota error: "
                        + answer.status().getMessage());
            var messages = answer.parts().stream()
                    .map(ReceiveMessageResponse.class::cast)
                    .filter(ReceiveMessageResponse::hasMessage)
                    .map(ReceiveMessageResponse::getMessage)
                    .toList();
            int next = source.isPush
                    ? shard
                    : (shard + 1) % client.cluster.shards().size();
            // After a timeout, official clients retry with the same attempt id on the same connection.
            if (answer.isTimedOut() && line.orElseThrow().isOpen()) receive(next, line, attempt);
            else if (isServed) receive(next, client.connection(), ++attempts);
            else client.after(RETRY_NANOS, () -> receive(next, client.connection(), ++attempts));
            if (!messages.isEmpty()) listener.accept(this, messages);
        });
    }

    /// Acknowledges the messages. Like a push consumer, it retries until each receipt handle is accepted or
    /// reported invalid.
    void acknowledge(List<Message> messages, Consumer<List<Message>> whenAccepted) {
        acknowledge(messages, whenAccepted, _ -> {});
    }

    void acknowledge(List<Message> messages, Consumer<List<Message>> whenAccepted, Consumer<Message> whenSpent) {
        var request =
                AckMessageRequest.newBuilder().setGroup(named(source.group)).setTopic(named(source.topic));
        for (var message : messages)
            request.addEntriesBuilder()
                    .setReceiptHandle(message.getSystemProperties().getReceiptHandle());
        client.call(request.build(), answer -> {
            var entries = answer.parts().isEmpty()
                    ? List.<AckMessageResultEntry>of()
                    : ((AckMessageResponse) answer.parts().getFirst()).getEntriesList();
            var accepted = new ArrayList<Message>();
            var open = new ArrayList<Message>();
            for (int i = 0; i < messages.size(); i++) {
                var code = i < entries.size() ? entries.get(i).getStatus().getCode() : Code.CODE_UNSPECIFIED;
                if (code == Code.OK) accepted.add(messages.get(i));
                else if (code == Code.INVALID_RECEIPT_HANDLE) whenSpent.accept(messages.get(i));
                else open.add(messages.get(i));
            }
            whenAccepted.accept(accepted);
            if (!open.isEmpty()) client.after(RunPlan.SECOND, () -> acknowledge(open, whenAccepted, whenSpent));
        });
    }

    /// Forwards a message to the dead-letter queue after its last failed attempt. Retries until the call succeeds.
    void deadLetter(Message message) {
        deadLetter(message, () -> {});
    }

    void deadLetter(Message message, Runnable whenEnded) {
        var request = ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(named(source.group))
                .setTopic(named(source.topic))
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle());
        client.call(request.build(), answer -> {
            if (answer.is(Code.OK)) whenEnded.run();
            else client.after(RunPlan.SECOND, () -> deadLetter(message, whenEnded));
        });
    }

    /// Reports a failed attempt, so that the message is redelivered after the delay.
    void fail(Message message, long delayMillis) {
        fail(message, delayMillis, () -> {});
    }

    void fail(Message message, long delayMillis, Runnable whenEnded) {
        var request = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(named(source.group))
                .setTopic(named(source.topic))
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle())
                .setInvisibleDuration(Times.duration(delayMillis));
        client.call(request.build(), answer -> {
            if (answer.is(Code.OK) || answer.is(Code.INVALID_RECEIPT_HANDLE)) whenEnded.run();
            else client.after(RunPlan.SECOND, () -> fail(message, delayMillis, whenEnded));
        });
    }
}
