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
    /// A stream's call, and the settings in both directions.
    private static final int STREAM_BYTES = 800;
    /// A topic in the settings.
    private static final int TOPIC_BYTES = 300;

    /// What a client asked for on a stream, and what it was last sent there.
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

    /// The last one has the latest settings, and gets the commands.
    private final SequencedMap<Call, Stream> streams = new LinkedHashMap<>();

    /// Registrations that wait for their result.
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

    /// Approximate memory use of a stream with these settings.
    static long streamBytes(Call call, Settings wanted) {
        long bytes = STREAM_BYTES + call.caller().roughBytes() + 2L * wanted.getSerializedSize();
        for (var each : wanted.getSubscription().getSubscriptionsList())
            bytes += TOPIC_BYTES + FilterSizes.of(each.getExpression());
        return bytes + (long) TOPIC_BYTES * wanted.getPublishing().getTopicsCount();
    }

    /// What this stream takes now; 0 if it is not one of this session's.
    long bytesOf(Call call) {
        var stream = streams.get(call);
        return stream == null ? 0 : stream.bytes;
    }

    /// The settings of this stream, if it is one of this session's.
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

    /// False if the stream was not one of this session's.
    boolean detach(Call call) {
        streamsBytes -= bytesOf(call);
        account();
        return streams.remove(call) != null;
    }

    /// True if the client was not known to subscribe to the topic of this receive.
    boolean subscribe(ReceiveMessageRequest request) {
        var before = heartbeat;
        heartbeat = ClientHeartbeats.subscribed(before, request);
        boolean isNews = !heartbeat.equals(before);
        if (isNews) account();
        return isNews;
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

    /// Registers the client, as a remoting client's heartbeat does. This creates its group. `then` runs on the lane.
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

    /// Whether the session goes on after this result of `register`. A busy broker keeps what was registered before, and
    /// a later heartbeat adds the rest.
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

    /// Whether there is no reason to keep it: it has no stream, and the connection that it last used is closed.
    boolean isAbandoned() {
        return hasEnded() || (streams.isEmpty() && caller.connection().isClosed());
    }

    /// Ends the registration. Its streams stay open: the Node.js client would reopen them after it has shut down.
    void end() {
        closings.end();
        account();

        var unanswered = List.copyOf(pending);
        streams.clear();
        pending.clear();

        unanswered.forEach(each -> each.close("the session has ended"));
    }

    // ---- what the broker calls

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
        ask(
                (command, nonce) -> command.getVerifyMessageCommandBuilder()
                        .setNonce(nonce)
                        .setMessage(Messages.toClient(message, originalTopic(message), new BodyDecompressor())),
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
        ask((command, nonce) -> command.getPrintThreadStackTraceCommandBuilder().setNonce(nonce), then);
    }

    private void ask(BiConsumer<TelemetryCommand.Builder, String> fill, Consumer<Reply> then) {
        lane.post(() -> commands.send(latestStream().map(stream -> stream.call), fill, then));
    }

    @Override
    public void check(String brokerName, StoredMessage half) {
        lane.post(() -> latestStream().ifPresent(stream -> {
            var command = TelemetryCommand.newBuilder();
            command.getRecoverOrphanedTransactionCommandBuilder()
                    .setMessage(Messages.toClient(half, half.topic(), new BodyDecompressor()))
                    .setTransactionId(new TransactionId(brokerName, half.queueOffset(), half.physicalOffset()).write());
            stream.call.send(command.build());
        }));
    }

    @Override
    public void expired() {
        lane.post(() -> whenExpired.accept(this));
    }

    /// The client finds its streams ended, and opens new ones. Those that wait for their settings learn of the end from
    /// their registration.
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
