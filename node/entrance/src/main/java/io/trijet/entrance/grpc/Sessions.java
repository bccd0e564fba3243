// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.EventExecutor;
import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.NotifyClientTerminationResponse;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.shard.state.Catalog;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The gRPC clients that are registered at this node, by their telemetry streams or by their heartbeats. Any thread.
///
/// A client has one session at a node, however many streams and connections it has. The session ends with its last
/// stream. Some clients do not reopen a stream, so a consumer's next heartbeat starts a session without one. The
/// messages that a consumer holds do not depend on its session at this node: see `Renewals`.
final class Sessions {
    private static final long SWEEP_SECONDS = 1;

    private final BrokerCalls calls;
    private final Limits limits;
    private final SettingsRules rules;
    private final Supplier<Catalog> catalog;
    private final EventExecutor timer;
    private final Renewals renewals;
    /// A session gains and loses streams only inside this map's atomic operations.
    private final Map<ClientKey, Session> byClient = new ConcurrentHashMap<>();

    Sessions(BrokerCalls calls, Limits limits, SettingsRules rules, Supplier<Catalog> catalog, EventExecutor timer) {
        this.catalog = catalog;
        this.calls = calls;
        this.limits = limits;
        this.rules = rules;
        this.timer = timer;
        renewals = new Renewals(calls, catalog, timer);
        var _ = timer.scheduleAtFixedRate(this::sweep, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
    }

    int count() {
        return byClient.size();
    }

    Renewals renewals() {
        return renewals;
    }

    // ---- telemetry streams

    StreamObserver<TelemetryCommand> open(Caller caller, CommandStream stream) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TelemetryCommand command) {
                if (command.hasSettings()) settle(caller, command.getSettings(), stream);
            }

            @Override
            public void onError(Throwable why) {
                stream.abandon();
                leave(caller, stream);
            }

            @Override
            public void onCompleted() {
                stream.end();
                leave(caller, stream);
            }
        };
    }

    /// A client sends its settings at the start, for each further topic of a producer, and again every few minutes.
    /// They are answered once the client is registered and its group exists.
    private void settle(Caller caller, Settings wanted, CommandStream stream) {
        if (!wanted.hasPublishing() && !wanted.hasSubscription()) {
            stream.refuse(
                    Status.INVALID_ARGUMENT.withDescription("there is no publishing or subscription data in settings"));
            leave(caller, stream);
            return;
        }
        var heartbeat = ClientHeartbeats.of(caller.clientId(), wanted);
        var session = join(caller, joined -> joined.attach(stream, heartbeat));
        register(session, caller, heartbeat, answer -> {
            if (answer.isEmpty()) return;
            var status = Replies.of(answer);
            if (status.getCode() == Code.OK) stream.say(settingsFor(wanted));
            else {
                stream.refuse(refusal(status.getCode()).withDescription(status.getMessage()));
                leave(caller, stream);
            }
        });
    }

    private void leave(Caller caller, CommandStream stream) {
        endIf(caller.client(), session -> session.detach(stream) && !session.hasStream());
    }

    private static Status refusal(Code code) {
        return code == Code.UNAUTHORIZED ? Status.PERMISSION_DENIED : Status.INVALID_ARGUMENT;
    }

    private TelemetryCommand settingsFor(Settings wanted) {
        var name = wanted.getSubscription().getGroup().getName();
        var group = catalog.get().whole().group(name);
        return TelemetryCommand.newBuilder()
                .setStatus(Replies.OK)
                .setSettings(
                        wanted.hasPublishing()
                                ? rules.producer(wanted)
                                : rules.consumer(wanted, group == null ? GroupConfig.named(name) : group))
                .build();
    }

    // ---- heartbeats and termination

    void heartbeat(HeartbeatRequest request, Caller caller, Consumer<HeartbeatResponse> reply) {
        var heartbeat = Optional.ofNullable(byClient.get(caller.client()))
                .flatMap(Session::streamHeartbeat)
                .or(() -> ClientHeartbeats.of(caller.clientId(), request));
        if (heartbeat.isEmpty()) {
            reply.accept(HeartbeatResponse.newBuilder().setStatus(Replies.OK).build());
            return;
        }
        long now = timer.ticker().nanoTime();
        var session = join(caller, joined -> joined.heartbeatOn(caller.connection(), now));
        register(session, caller, heartbeat.get(), answer -> {
            var status = answer.isEmpty() ? Replies.OK : Replies.of(answer);
            if (status.getCode() != Code.OK) endIf(caller.client(), rejected -> !rejected.hasStream());
            reply.accept(HeartbeatResponse.newBuilder().setStatus(status).build());
        });
    }

    void terminate(Caller caller, Consumer<NotifyClientTerminationResponse> reply) {
        endIf(caller.client(), _ -> true);
        renewals.releaseAll(caller.client());
        reply.accept(NotifyClientTerminationResponse.newBuilder()
                .setStatus(Replies.OK)
                .build());
    }

    private void sweep() {
        long now = timer.ticker().nanoTime();
        byClient.forEach((client, session) -> {
            if (session.isAbandoned(now)) endIf(client, current -> current.isAbandoned(now));
        });
    }

    // ---- the table

    /// Registers the client with the broker, as a remoting client's heartbeat does. This creates its group.
    private void register(Session session, Caller caller, Heartbeat heartbeat, Consumer<Optional<Frame>> whenKnown) {
        var question = new Question(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
        calls.askHere(caller, question, session, session.expect(whenKnown));
    }

    /// Changes the caller's session, or a new one if it has none.
    private Session join(Caller caller, Consumer<Session> change) {
        return byClient.compute(caller.client(), (_, known) -> {
            var session = known == null || known.isClosed() ? new Session(caller, limits) : known;
            change.accept(session);
            return session;
        });
    }

    private void endIf(ClientKey client, Predicate<Session> isOver) {
        var ended = new ArrayList<Session>(1);
        byClient.computeIfPresent(client, (_, session) -> {
            if (!isOver.test(session)) return session;
            ended.add(session);
            return null;
        });
        ended.forEach(Session::end); // Outside the map's lock: it answers calls.
    }
}
