// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import io.trijet.controller.group.NewGroupRule;
import io.trijet.environment.MemoryAccount;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Status;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.CallPermissions;
import io.trijet.session.call.Caller;
import io.trijet.session.call.ClientKey;
import io.trijet.session.call.FilterSizes;
import io.trijet.session.call.SessionLane;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.Times;
import io.trijet.shard.state.Catalog;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The version 5 clients that are registered at this node. Owned by the session lane.
///
/// A client has one session per node, however many streams and connections it has. Settings on a stream start a
/// session, and so do a consumer's heartbeats and receives, because some clients do not reopen a stream for minutes.
/// Every call keeps the session registered. Only the broker's registry decides when an idle client expires.
public final class Sessions {
    /// The age after which a client's registration is refreshed by its next call of any kind. Heartbeats alone are
    /// not enough, because the client may send them to another node.
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Result ENDED = new Result.Unknown("the session has ended");
    private static final String LITE = "lite consumers are not supported: use a push consumer or a simple consumer";

    private final SessionLane lane;
    private final BrokerRequests broker;
    private final SettingsRules rules;
    private final Supplier<Catalog> catalog;
    private final BooleanSupplier ordersNewGroups;
    private final Consumer<ClientKey> whenExpired;
    private final MemoryAccount memory;
    private final Map<ClientKey, Session> byClient = new LinkedHashMap<>();
    /// The open streams that have sent settings. A stream can outlive any number of sessions.
    private final Set<Call> streams = new HashSet<>();

    /// Creates an empty session table. `ordersNewGroups` returns true if the broker currently auto-creates an
    /// ordered group for a new consumer of FIFO topics (see `NewGroupRule`).
    public Sessions(
            SessionLane lane,
            BrokerRequests broker,
            SettingsRules rules,
            Supplier<Catalog> catalog,
            BooleanSupplier ordersNewGroups,
            Consumer<ClientKey> whenExpired,
            MemoryAccount memory) {
        this.memory = memory;
        this.lane = lane;
        this.broker = broker;
        this.rules = rules;
        this.catalog = catalog;
        this.ordersNewGroups = ordersNewGroups;
        this.whenExpired = whenExpired;
    }

    // ---- telemetry streams

    /// Handles a message on a telemetry stream. A client sends its settings at startup, for each new topic of a
    /// producer, and every few minutes. The response is sent once the client is registered and its group exists.
    public void command(TelemetryCommand command, Call call) {
        var wanted = command.getSettings();
        if (!command.hasSettings()) received(command, call);
        else if (isLite(wanted.getClientType())) call.reject(Code.UNSUPPORTED, LITE);
        else if (wanted.getClientType() == ClientType.UNRECOGNIZED)
            call.reject(Code.UNRECOGNIZED_CLIENT_TYPE, "unknown client type " + wanted.getClientTypeValue());
        else if (!wanted.hasPublishing() && !wanted.hasSubscription())
            call.reject(Code.BAD_REQUEST, "there is no publishing or subscription data in settings");
        else if (!hasRoom(wanted, call)) rejectGrowth(call);
        else applySettings(wanted, call);
    }

    /// Returns whether the settings fit in the memory budget. A stream's unchanged settings always fit.
    private boolean hasRoom(Settings wanted, Call call) {
        var session = byClient.get(call.caller().client());
        long growth = Session.streamBytes(call, wanted) - (session == null ? 0 : session.bytesOf(call));
        return growth <= 0 || memory.hasRoom(growth);
    }

    /// Handles client settings that do not fit in the memory budget. A new stream is rejected. An established
    /// stream keeps its old settings until the client sends the new ones again, because an error would end the
    /// whole session.
    private void rejectGrowth(Call call) {
        var why = memory.reject();
        Optional.ofNullable(byClient.get(call.caller().client()))
                .flatMap(session -> session.settingsOf(call))
                .ifPresentOrElse(known -> applySettings(known, call), () -> call.reject(Code.TOO_MANY_REQUESTS, why));
    }

    private void received(TelemetryCommand response, Call call) {
        var session = byClient.get(call.caller().client());
        if (session != null) session.received(response);
        call.readNext();
    }

    private void applySettings(Settings wanted, Call call) {
        var session =
                join(call.caller(), () -> ClientHeartbeats.of(call.caller().clientId(), wanted));
        if (streams.add(call)) call.whenOver(() -> onStreamEnded(call));
        var stream = session.attach(call, wanted);
        registerAndAwaitGroup(session, call, result -> onRegistered(session, stream, result));
    }

    private void onStreamEnded(Call call) {
        streams.remove(call);
        var session = byClient.get(call.caller().client());
        if (session != null && session.detach(call) && !session.hasStream()) end(session);
    }

    /// Responds to a stream's settings once registration has finished. Retries while the node is not serving yet,
    /// because some clients would not reopen a failed stream for minutes.
    private void onRegistered(Session session, Session.Stream stream, Result result) {
        var call = stream.call;
        var outcome = session.survives(result) && session.hasEnded() ? ENDED : result;
        if (outcome.code() == ResponseCode.SERVICE_NOT_AVAILABLE && call.leftNanos() > RETRY_NANOS) {
            call.after(RETRY_NANOS, () -> {
                if (!call.isOver()) applySettings(stream.wanted, call);
            });
            return;
        }
        if (session.survives(outcome)) sendSettings(stream);
        else call.reject(status(outcome));
        call.readNext();
    }

    private static Status status(Result rejection) {
        return Statuses.of(BrokerRequests.isTransient(rejection) ? new Result.Unknown("") : rejection);
    }

    /// Sends the effective settings on the stream, unless they are unchanged since they were last sent.
    private void sendSettings(Session.Stream stream) {
        var wanted = stream.wanted;
        var name = wanted.getSubscription().getGroup().getName();
        var group = catalog.get().whole().group(name);
        var settings = wanted.hasPublishing()
                ? rules.producer(wanted)
                : rules.consumer(
                        wanted,
                        group == null ? GroupConfig.named(name) : group,
                        stream.call.caller().language());
        if (settings.equals(stream.sent)) return;
        stream.sent = settings;
        stream.call.send(TelemetryCommand.newBuilder()
                .setStatus(Statuses.OK)
                .setSettings(settings)
                .build());
    }

    private static boolean isLite(ClientType type) {
        return type == ClientType.LITE_PUSH_CONSUMER || type == ClientType.LITE_SIMPLE_CONSUMER;
    }

    /// Returns the request timeout from the client's settings, or the default if it has sent none.
    public long requestTimeoutNanos(Caller caller) {
        return Optional.ofNullable(byClient.get(caller.client()))
                .flatMap(Session::latestStream)
                .filter(stream -> stream.wanted.hasRequestTimeout())
                .map(stream ->
                        TimeUnit.MILLISECONDS.toNanos(Math.max(0, Times.millis(stream.wanted.getRequestTimeout()))))
                .orElse(Call.DEFAULT_TIMEOUT_NANOS);
    }

    // ---- other calls

    /// Registers the client, and resends its settings if they have changed, such as its retry policy. A producer
    /// without a stream is not registered, because it could not receive transaction checks.
    public void heartbeat(HeartbeatRequest request, Call call) {
        var caller = call.caller();
        if (isLite(request.getClientType())) call.reject(Code.UNSUPPORTED, LITE);
        else if (!CallPermissions.isOfConsumer(request) && !byClient.containsKey(caller.client()))
            answer(call, Statuses.OK);
        else {
            var session = join(
                    caller, () -> ClientHeartbeats.of(caller.clientId(), request.getClientType(), request.getGroup()));
            registerFor(call, session, result -> {
                if (result.code() == ResponseCode.SUCCESS)
                    session.latestStream().ifPresent(this::sendSettings);
                answer(call, BrokerRequests.isTransient(result) ? Statuses.OK : Statuses.of(result));
            });
        }
    }

    private static void answer(Call call, Status status) {
        call.answer(HeartbeatResponse.newBuilder().setStatus(status).build());
    }

    /// Registers the consumer's subscription to the requested topic, and runs `then` to serve the receive. The
    /// consumer's settings may list the topic only minutes later, and until then the group's lag would omit it.
    public void onReceive(Call call, ReceiveMessageRequest request, Runnable then) {
        var caller = call.caller();
        var type = request.getAutoRenew() ? ClientType.PUSH_CONSUMER : ClientType.SIMPLE_CONSUMER;
        var topic = request.getMessageQueue().getTopic();
        if (catalog.get().whole().topic(topic.getName()) == null) {
            then.run();
            return;
        }
        if (!memory.hasRoom(FilterSizes.of(request.getFilterExpression()))) {
            // Serve the consumer without registering it, unless its subscriptions decide whether a new
            // group is ordered.
            if (catalog.get().whole().group(request.getGroup().getName()) != null) then.run();
            else call.reject(Code.TOO_MANY_REQUESTS, memory.reject());
            return;
        }
        var session = join(caller, () -> ClientHeartbeats.of(caller.clientId(), type, request.getGroup()));
        boolean isNew = session.subscribe(request);
        if (awaitsGroup(session))
            registerAndAwaitGroup(session, call, result -> {
                if (result.code() == ResponseCode.SUCCESS) then.run();
                else call.reject(status(result));
            });
        else {
            if (isNew) register(session, caller, _ -> {});
            then.run();
        }
    }

    /// Called for every call of a client. Refreshes its registration once it is `REFRESH_NANOS` old.
    public void onCall(Caller caller) {
        var session = byClient.get(caller.client());
        if (session != null && lane.nanos() - session.registeredNanos() >= REFRESH_NANOS)
            register(session, caller, _ -> {});
    }

    public void terminate(Caller caller) {
        var session = byClient.get(caller.client());
        if (session != null) end(session);
    }

    // ---- session table

    public void everySecond() {
        byClient.values().stream().filter(Session::isAbandoned).toList().forEach(this::end);
    }

    private Session join(Caller caller, Supplier<Heartbeat> heartbeat) {
        var known = byClient.get(caller.client());
        if (known != null && !known.hasEnded()) return known;
        var session = new Session(lane, caller, heartbeat.get(), this::expired, memory);
        byClient.put(caller.client(), session);
        return session;
    }

    private void registerFor(Call call, Session session, Consumer<Result> then) {
        call.await(done -> register(session, call.caller(), done), then);
    }

    private void register(Session session, Caller caller, Consumer<Result> then) {
        session.register(broker, caller, result -> {
            if (!session.survives(result) && !session.hasStream()) end(session);
            then.accept(result);
        });
    }

    /// Registers the session. If this auto-creates an ordered consumer group, also waits until this node knows the
    /// group, because the consumer would otherwise start without ordering.
    ///
    /// For a receive call, the wait ends at the call's deadline. For a telemetry stream it has no limit, because
    /// some clients would not reopen a failed stream.
    private void registerAndAwaitGroup(Session session, Call call, Consumer<Result> then) {
        registerFor(call, session, result -> {
            if (!session.survives(result) || !awaitsGroup(session)) then.accept(result);
            else
                call.after(RETRY_NANOS, () -> {
                    boolean isLate = !call.method().isStream() && call.leftNanos() < RETRY_NANOS;
                    if (isLate || call.isOver() || session.hasEnded())
                        then.accept(new Result.Unknown("the new group is not stored yet"));
                    else registerAndAwaitGroup(session, call, then);
                });
        });
    }

    private boolean awaitsGroup(Session session) {
        var known = catalog.get();
        for (var each : session.memberships())
            if (known.whole().group(each.group()) == null && NewGroupRule.wantsOrder(known, each))
                return ordersNewGroups.getAsBoolean();
        return false;
    }

    /// Called when the session's registration expires. Its streams stay open, because a client that was only paused
    /// might not reopen them for minutes.
    private void expired(Session session) {
        whenExpired.accept(session.client());
        if (!session.hasStream()) end(session);
    }

    private void end(Session session) {
        byClient.remove(session.client(), session);
        session.end();
    }
}
