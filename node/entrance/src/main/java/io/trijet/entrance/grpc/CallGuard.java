// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import io.trijet.grpc.wire.Code;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.shard.access.AccessControl;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// With `authentication = enforcing`, authenticates and authorizes every gRPC call before its handler sees a request
/// (RocketMQ: `AuthenticationPipeline`, `AuthorizationPipeline`). Any thread.
///
/// The broker checks the requests that reach it, but some calls are answered from a cache or change only a session.
/// The signature is checked when the headers arrive, so a stranger's request is not even read, and again with the
/// permissions for each request, so a stream does not outlast its user. While the node does not know the cluster's
/// users yet, requests wait.
final class CallGuard implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(CallGuard.class);
    private static final long PAUSE_MILLIS = 50;

    private final AccessControl access;
    private final EventExecutor timer;

    CallGuard(AccessControl access, EventExecutor timer) {
        this.access = access;
        this.timer = timer;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!access.isEnforcing()) return next.startCall(call, headers);
        var caller = Caller.current();
        var denial = access.tooEarly().isPresent() ? Optional.<String>empty() : denial(call, caller, List.of());
        if (denial.isEmpty()) return new Guarded<>(call, caller, next.startCall(call, headers));
        reject(call, denial.get());
        return new ServerCall.Listener<>() {};
    }

    private Optional<String> denial(ServerCall<?, ?> call, Caller caller, List<RequiredAccess> needed) {
        var method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        return access.refusal(caller.proof(), needed, method, caller.remote());
    }

    /// Clients do not read a status from the commands on their telemetry stream.
    private static void reject(ServerCall<?, ?> call, String why) {
        if (call.getMethodDescriptor().getType().clientSendsOneMessage())
            RefusedCalls.refuse(call, Code.UNAUTHORIZED, why);
        else call.close(Status.PERMISSION_DENIED.withDescription(why), new Metadata());
    }

    /// Passes a call's events to its handler in order, each request only after its check. Guarded by itself.
    private final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Caller caller;
        /// Short: gRPC reads a stream's next request only after the handler has taken the one before.
        private final Queue<Runnable> events = new ArrayDeque<>(2);

        private boolean isWaiting;
        private boolean isOver;

        Guarded(ServerCall<Q, ?> call, Caller caller, ServerCall.Listener<Q> handler) {
            super(handler);
            this.call = call;
            this.caller = caller;
        }

        @Override
        public void onMessage(Q request) {
            enqueue(() -> check(request));
        }

        @Override
        public void onHalfClose() {
            enqueue(super::onHalfClose);
        }

        @Override
        public synchronized void onCancel() {
            if (isOver) return;
            isOver = true;
            super.onCancel();
        }

        @Override
        public synchronized void onComplete() {
            if (isOver) return;
            isOver = true;
            super.onComplete();
        }

        private synchronized void enqueue(Runnable event) {
            events.add(event);
            if (!isWaiting) deliver();
        }

        private void deliver() {
            isWaiting = !isOver && access.tooEarly().isPresent();
            if (isWaiting) {
                var _ = timer.schedule(caller.context().wrap(this::resume), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                return;
            }
            while (!isOver && !events.isEmpty()) events.remove().run();
        }

        /// On the timer, where gRPC does not catch what a handler throws.
        private synchronized void resume() {
            try {
                deliver();
            } catch (RuntimeException e) {
                LOG.error("a gRPC call of {} failed", caller.remote(), e);
                onCancel();
                call.close(Status.INTERNAL, new Metadata());
            }
        }

        private void check(Q request) {
            var denial = denial(call, caller, CallPermissions.of(request));
            if (denial.isEmpty()) super.onMessage(request);
            else {
                onCancel(); // First, so that the handler has stopped writing to the call.
                reject(call, denial.get());
            }
        }
    }
}
