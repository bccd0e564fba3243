// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import io.trijet.dispatch.client.SessionConnection;
import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.Caller;
import io.trijet.session.call.ClientKey;
import io.trijet.session.call.FilterSizes;
import io.trijet.session.call.ListSizes;
import io.trijet.session.call.SessionLane;
import io.trijet.session.message.BodyDecompressor;
import io.trijet.session.message.Messages;
import io.trijet.session.message.TransactionId;
import io.trijet.shard.request.CloseListeners;
import io.trijet.shard.request.PendingResult;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's registration at this node, with the telemetry streams on which it receives commands.
///
/// Owned by the session lane. The broker calls the methods of `SessionConnection`, from its own lanes.
final class Session implements SessionConnection {
    private static final int FIXED_BYTES = 640;
    /// The estimated fixed heap size of a stream: its call, and the settings received and sent.
    private static final int STREAM_BYTES = 800;
    /// The estimated heap size of each topic in the settings.
    private static final int TOPIC_BYTES = 300;

    /// A telemetry stream, with the settings that the client requested and the settings last sent to it.
    static final class Stream {
        final Call call;
        final Settings wanted;
        final long bytes;

        @Nullable
        Settings sent;

        Stream(Call call, Settings wanted) {
            this.call = call;
            this.wanted = wanted;
            bytes = streamBytes(call, wanted);
        }
    }

    private final SessionLane lane;
    private final Address remote;
    private final Consumer<Session> whenExpired;
    private final CloseListeners closings = new CloseListeners();

    /// The open telemetry streams. The last entry has the latest settings, and is used to send commands.
    private final SequencedMap<Call, Stream> streams = new LinkedHashMap<>();

    /// The registration requests in flight.
    private final Set<PendingResult> pending = new LinkedHashSet<>();

    private final PendingCommands commands;
    private final long startedMillis;
    private final MemoryAccount memory;
    private Caller caller;
    private Heartbeat heartbeat;
    private long registeredNanos;
    private boolean wasRegistered;
    private long streamsBytes;
    private long reservedBytes;

    Session(SessionLane lane, Caller caller, Heartbeat heartbeat, Consumer<Session> whenExpired, MemoryAccount memory) {
        this.memory = memory;
        this.lane = lane;
        this.caller = caller;
        this.heartbeat = heartbeat;
        this.whenExpired = whenExpired;
        remote = caller.remote();
        commands = new PendingCommands(lane);
        startedMillis = lane.wallMillis();
        account();
    }

    /// Returns the approximate memory use of a stream with these settings.
    static long streamBytes(Call call, Settings wanted) {
        long bytes = STREAM_BYTES + call.caller().roughBytes() + 2L * wanted.getSerializedSize() + ListSizes.of(wanted);
        for (var each : wanted.getSubscription().getSubscriptionsList())
            bytes += TOPIC_BYTES + FilterSizes.of(each.getExpression());
        return bytes + (long) TOPIC_BYTES * wanted.getPublishing().getTopicsCount();
    }

    /// Returns the stream's current memory use, or 0 if it does not belong to this session.
    long bytesOf(Call call) {
        var stream = streams.get(call);
        return stream == null ? 0 : stream.bytes;
    }

    /// Returns the settings requested on the stream, or empty if it does not belong to this session.
    Optional<Settings> settingsOf(Call call) {
        return Optional.ofNullable(streams.get(call)).map(stream -> stream.wanted);
    }

    private void account() {
        long bytes = hasEnded() ? 0 : roughBytes();
        memory.reserve(bytes - reservedBytes);
        reservedBytes = bytes;
    }

    private long roughBytes() {
        long bytes = FIXED_BYTES + caller.roughBytes() + streamsBytes;
        for (var membership : memberships())
            for (var subscription : membership.subscriptions()) bytes += subscription.roughBytes();
        return bytes;
    }

    ClientKey client() {
        return caller.client();
    }

    Stream attach(Call call, Settings wanted) {
        var stream = new Stream(call, wanted);
        streamsBytes += stream.bytes - bytesOf(call);
        streams.putLast(call, stream);
        heartbeat = ClientHeartbeats.of(caller.clientId(), wanted);
        account();
        return stream;
    }

    /// Removes the stream; returns false if it did not belong to this session.
    boolean detach(Call call) {
        streamsBytes -= bytesOf(call);
        account();
        return streams.remove(call) != null;
    }

    /// Adds the request's topic to the client's subscriptions; returns true if the subscription is new.
    boolean subscribe(ReceiveMessageRequest request) {
        var before = heartbeat;
        heartbeat = ClientHeartbeats.subscribed(before, request);
        boolean isNew = !heartbeat.equals(before);
        if (isNew) account();
        return isNew;
    }

    List<ConsumerRegistration> memberships() {
        return heartbeat.consumers();
    }

    boolean hasStream() {
        return !streams.isEmpty();
    }

    Optional<Stream> latestStream() {
        return Optional.ofNullable(streams.lastEntry()).map(Map.Entry::getValue);
    }

    /// Registers the client with the broker, as a remoting client's heartbeat does. This also creates the client's
    /// group. The callback runs on the session lane.
    void register(BrokerRequests broker, Caller latest, Consumer<Result> then) {
        caller = latest;
        registeredNanos = lane.nanos();
        var waiting = new PendingResult(remote, then);
        pending.add(waiting);
        broker.register(
                caller,
                heartbeat,
                this,
                result -> lane.post(() -> {
                    pending.remove(waiting);
                    wasRegistered |= result.code() == ResponseCode.SUCCESS;
                    waiting.accept(result);
                }));
    }

    /// Returns whether the session stays open after a registration attempt with this result. A busy response is
    /// tolerated if the client was registered before: the broker keeps that registration, and a later heartbeat
    /// updates it.
    boolean survives(Result result) {
        return result.code() == ResponseCode.SUCCESS || (wasRegistered && result.code() == ResponseCode.SYSTEM_BUSY);
    }

    void received(TelemetryCommand response) {
        commands.received(response);
    }

    long registeredNanos() {
        return registeredNanos;
    }

    boolean hasEnded() {
        return closings.hasEnded();
    }

    /// Returns whether the session can be discarded: it has ended, or it has no stream and its latest connection is
    /// closed.
    boolean isAbandoned() {
        return hasEnded() || (streams.isEmpty() && caller.connection().isClosed());
    }

    /// Ends the registration. The streams stay open, because the Node.js client would reopen them even after
    /// shutdown.
    void end() {
        closings.end();
        account();

        var unanswered = List.copyOf(pending);
        streams.clear();
        pending.clear();

        unanswered.forEach(each -> each.close("the session has ended"));
    }

    // ---- called by the broker

    @Override
    public Address remote() {
        return remote;
    }

    @Override
    public long startedMillis() {
        return startedMillis;
    }

    @Override
    public void consume(StoredMessage message, Consumer<Reply> then) {
        sendCommand(
                (command, nonce) -> command.getVerifyMessageCommandBuilder()
                        .setNonce(nonce)
                        .setMessage(Messages.toClient(
                                message, originalTopic(message), new BodyDecompressor(caller.language()))),
                then);
    }

    private static String originalTopic(StoredMessage message) {
        var topic = message.topic();
        if (Names.isRetryTopic(topic))
            return message.properties().get(PropertyNames.RETRY_TOPIC).orElse(topic);
        return Names.isForbiddenForProducers(topic)
                ? message.properties().get(PropertyNames.REAL_TOPIC).orElse(topic)
                : topic;
    }

    @Override
    public void threadStacks(Consumer<Reply> then) {
        sendCommand(
                (command, nonce) ->
                        command.getPrintThreadStackTraceCommandBuilder().setNonce(nonce),
                then);
    }

    private void sendCommand(BiConsumer<TelemetryCommand.Builder, String> fill, Consumer<Reply> then) {
        lane.post(() -> commands.send(latestStream().map(stream -> stream.call), fill, then));
    }

    @Override
    public void check(String brokerName, StoredMessage half) {
        lane.post(() -> latestStream().ifPresent(stream -> {
            var command = TelemetryCommand.newBuilder();
            command.getRecoverOrphanedTransactionCommandBuilder()
                    .setMessage(Messages.toClient(half, half.topic(), new BodyDecompressor(caller.language())))
                    .setTransactionId(new TransactionId(brokerName, half.queueOffset(), half.physicalOffset()).write());
            stream.call.send(command.build());
        }));
    }

    @Override
    public void expired() {
        lane.post(() -> whenExpired.accept(this));
    }

    /// Ends the session and its streams, so that the client opens new ones. Streams that are still waiting for
    /// their settings end when their pending registration fails.
    @Override
    public void close(String why) {
        lane.post(() -> {
            var open =
                    streams.values().stream().filter(each -> each.sent != null).toList();
            end();
            open.forEach(stream -> stream.call.answer(List.of()));
        });
    }

    @Override
    public void onClosed(Lane target, Runnable whenClosed) {
        closings.add(target, whenClosed);
    }
}
