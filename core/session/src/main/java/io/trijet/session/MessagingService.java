// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import com.google.protobuf.Message;
import io.trijet.broker.node.NodeParts;
import io.trijet.cluster.config.DelayLimits;
import io.trijet.controller.group.NewGroupRule;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.reflection.ServerReflectionRequest;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.ForwardMessageToDeadLetterQueueRequest;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.NotifyClientTerminationResponse;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.Status;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Call;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.CallPermissions;
import io.trijet.session.call.CallService;
import io.trijet.session.call.CallSizes;
import io.trijet.session.call.Caller;
import io.trijet.session.call.FilterSizes;
import io.trijet.session.call.Method;
import io.trijet.session.call.RequestParser;
import io.trijet.session.call.Responder;
import io.trijet.session.call.SessionLane;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.StrandedCallers;
import io.trijet.session.client.Sessions;
import io.trijet.session.client.SettingsRules;
import io.trijet.session.message.MessageRules;
import io.trijet.session.message.TopicTypes;
import io.trijet.session.receive.Consuming;
import io.trijet.session.receive.Receiving;
import io.trijet.session.receive.Renewals;
import io.trijet.session.receive.UnorderedGroups;
import io.trijet.session.route.Routes;
import io.trijet.session.send.Producing;
import io.trijet.session.send.Recalling;
import io.trijet.session.send.SendQueues;
import io.trijet.session.standard.GrpcHealth;
import io.trijet.session.standard.Schema;
import io.trijet.shard.state.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Receives every call on the gRPC port, authenticates the caller, and dispatches the call to its handler (RocketMQ:
/// `GrpcMessagingApplication` and its pipelines). Thread-safe; the work runs on the session lane.
///
/// The broker checks each request that reaches it, but some calls are served from a cache or change only a session. So
/// with `authentication = enforcing`, the signature is verified when a call begins, before an unauthenticated client's
/// request is read, and again, with the permissions, for each request, so that a stream does not outlive its user.
public final class MessagingService implements CallService {
    /// The name of the lane (single-threaded executor) for gRPC sessions. It is not a valid shard name, so it
    /// cannot clash with a shard's lane.
    private static final String LANE = "version 5 sessions";

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /// The size up to which the port alone decides whether a call fits, because it keeps a reserve for consumers.
    private static final int SMALL_BYTES = 128 << 10;

    private final SessionLane lane;
    private final AccessControl access;
    private final Routes routes;
    private final Sessions sessions;
    private final Renewals renewals;
    private final Producing producing;
    private final SendQueues sends;
    private final MemoryAccount callMemory;
    private final Recalling recalling;
    private final Receiving receiving;
    private final Consuming consuming;
    private final UnorderedGroups unordered;
    private final GrpcHealth health;

    /// Creates the service. `isReady` supplies the state that health checks report.
    public MessagingService(NodeParts node, BooleanSupplier isReady) {
        var config = node.config();
        var limits = config.settings().protocol();
        Supplier<DelayLimits> delays = () -> config.settings().delays();
        Supplier<Catalog> catalog = node.cluster().catalog()::published;
        var memory = node.environment().memory();
        var types = new TopicTypes(catalog);
        lane = new SessionLane(
                node.environment().lanes().apply(LANE),
                node.environment().clock(),
                node.environment().tuning());
        var broker = new BrokerRequests(
                node.requests().router(),
                () -> config.added().open(),
                node.routes().leaders(),
                new StrandedCallers(
                        node.routes().grpc().isBalanced(),
                        node.routes().leaders(),
                        lane,
                        node.environment().meter()),
                lane);
        access = node.cluster().access();
        routes = new Routes(lane, broker, types, limits, node.routes().grpc());
        renewals = new Renewals(
                lane, broker, node.clients().memberships(), node.environment().meter(), memory);
        var level = node.cluster().level();
        sessions = new Sessions(
                lane,
                broker,
                new SettingsRules(limits.bodyBytes(), delays),
                catalog,
                () -> level.current() >= FeatureLevel.SESSIONS && NewGroupRule.mayCreate(config, catalog.get(), 1),
                renewals::expired,
                memory.open(MemoryHolder.SESSIONS));
        producing = new Producing(lane, broker, routes, types, new MessageRules(limits, delays), level);
        sends = new SendQueues(lane, node.environment());
        callMemory = memory.open(MemoryHolder.GRPC_CALLS);
        recalling = new Recalling(broker);
        receiving = new Receiving(lane, broker, sessions, renewals, catalog, level, memory);
        consuming = new Consuming(broker, renewals, limits);
        unordered = new UnorderedGroups(catalog, node.clients().memberships());
        health = new GrpcHealth(isReady);
        lane.post(() -> {
            lane.everySecond(sessions::everySecond);
            lane.everySecond(renewals::everySecond);
        });
    }

    /// Returns the warnings that need an operator's attention.
    public List<String> warnings() {
        return unordered.warnings();
    }

    /// Ends all receives before the node drains, and then runs `then` on the session lane.
    public void finishReceives(Runnable then) {
        lane.post(() -> receiving.finish(then));
    }

    @Override
    public CallListener open(Method method, Caller caller, OptionalLong timeoutNanos, Responder responder) {
        var call = new Call(lane, method, caller, timeoutNanos, responder);
        var listener = new Listener(call, responder);
        if (method.isMessaging()) call.guard(() -> authenticationFault(call).ifPresent(listener::rejectAtOnce));
        return listener;
    }

    private Optional<Status> authenticationFault(Call call) {
        if (call.caller().clientId().isBlank())
            return Optional.of(Statuses.of(Code.CLIENT_ID_REQUIRED, "client id cannot be empty"));
        return access.isEnforcing() && access.tooEarly().isEmpty() ? denial(call, List.of()) : Optional.empty();
    }

    private Optional<Status> denial(Call call, List<RequiredAccess> needed) {
        return access.rejection(
                        call.caller().principal().proof(),
                        needed,
                        call.method().name(),
                        call.caller().remote())
                .map(why -> Statuses.of(Code.UNAUTHORIZED, why.message()));
    }

    /// Authorizes the request and serves it. The request waits until the node has loaded the cluster's users.
    private void admit(Message request, Call call) {
        if (call.isOver()) return;
        if (!access.isEnforcing() || !call.method().isMessaging()) serve(request, call);
        else if (access.tooEarly().isPresent()) call.after(PAUSE_NANOS, () -> admit(request, call));
        else denial(call, CallPermissions.of(request)).ifPresentOrElse(call::reject, () -> serve(request, call));
    }

    private void serve(Message request, Call call) {
        if (FilterSizes.isExceededBy(request)) {
            call.reject(Code.ILLEGAL_FILTER_EXPRESSION, "the filter is too large: use fewer or shorter tags");
            return;
        }
        switch (call.method()) {
            case QUERY_ROUTE -> routes.query((QueryRouteRequest) request, call);
            case QUERY_ASSIGNMENT -> routes.assign((QueryAssignmentRequest) request, call);
            case TELEMETRY -> sessions.command((TelemetryCommand) request, call);
            case HEARTBEAT -> sessions.heartbeat((HeartbeatRequest) request, call);
            case NOTIFY_CLIENT_TERMINATION -> terminate(call);
            case SEND_MESSAGE ->
                sends.add(call, request.getSerializedSize(), () -> producing.send((SendMessageRequest) request, call));
            case END_TRANSACTION -> producing.endTransaction((EndTransactionRequest) request, call);
            case RECALL_MESSAGE -> recalling.recall((RecallMessageRequest) request, call);
            case RECEIVE_MESSAGE -> receive((ReceiveMessageRequest) request, call);
            case ACK_MESSAGE -> consuming.acknowledge((AckMessageRequest) request, call);
            case CHANGE_INVISIBLE_DURATION -> consuming.changeTime((ChangeInvisibleDurationRequest) request, call);
            case FORWARD_MESSAGE_TO_DEAD_LETTER_QUEUE ->
                consuming.deadLetter((ForwardMessageToDeadLetterQueueRequest) request, call);
            case CHECK, WATCH -> health.check((HealthCheckRequest) request, call);
            case SERVER_REFLECTION_INFO -> {
                call.send(Schema.answer((ServerReflectionRequest) request));
                call.readNext();
            }
        }
        if (call.method().isMessaging()) sessions.onCall(call.caller());
    }

    private void receive(ReceiveMessageRequest request, Call call) {
        sessions.onReceive(call, request, () -> {
            if (call.isOver()) return;
            unordered.onReceive(request);
            receiving.receive(request, call);
        });
    }

    private void terminate(Call call) {
        sessions.terminate(call.caller());
        receiving.terminate(call.caller().client());
        renewals.releaseAll(call.caller().client());
        call.answer(NotifyClientTerminationResponse.newBuilder()
                .setStatus(Statuses.OK)
                .build());
    }

    /// Parses a call's requests on the transport's thread, charges them, and passes them to the session lane.
    ///
    /// The lane gets no task for a call that was never charged, so nothing uncounted piles up while it is blocked.
    private final class Listener implements CallListener {
        private final Call call;
        private final Responder responder;
        private boolean isRejected;
        private boolean wasCharged;

        Listener(Call call, Responder responder) {
            this.call = call;
            this.responder = responder;
        }

        void rejectAtOnce(Status status) {
            isRejected = true;
            call.method().reject(responder, status);
        }

        @Override
        public void request(byte[] bytes) {
            if (isRejected) return;
            call.guard(() -> {
                var request = RequestParser.parse(call.method(), bytes);
                if (chargeOrReject(CallSizes.of(call.method(), call.caller(), bytes, request))) pass(request);
            });
        }

        /// A stream is always charged, because an error would end its session. It has one request at a time.
        private boolean chargeOrReject(long bytes) {
            if (bytes > SMALL_BYTES && !call.method().isStream() && !callMemory.admits(bytes)) {
                rejectAtOnce(Statuses.busy(callMemory.reject()));
                return false;
            }
            call.chargeTo(callMemory, bytes);
            wasCharged = true;
            return true;
        }

        private void pass(Optional<Message> request) {
            if (request.orElse(null) instanceof SendMessageRequest send && sends.shedsOnArrival(send, call)) return;
            call.offer(() -> request.ifPresentOrElse(
                    known -> admit(known, call),
                    () -> call.reject(
                            Code.BAD_REQUEST,
                            "the request is malformed, or has more than " + RequestParser.MAX_FIELDS + " fields")));
        }

        @Override
        public void halfClose() {
            if (wasCharged) call.post(() -> call.answer(List.of()));
            else if (!isRejected) responder.finish(List.of());
        }

        @Override
        public void cancel() {
            if (wasCharged) call.post(call::cancel);
        }
    }
}
