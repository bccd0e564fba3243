// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.trijet.grpc.wire.Code;
import io.trijet.runtime.metrics.ServerMetric;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The outermost interceptor: makes each call a `GuardedCall`, and runs its handler so that an exception fails only
/// that call. On the connection's loop.
final class CallBoundary implements ServerInterceptor {
    private final CallFaults faults;

    CallBoundary(CallFaults faults) {
        this.faults = faults;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var channel = Objects.requireNonNull(call.getAttributes().get(GrpcChannel.KEY), "limits are not installed");
        var events = new Events<>(new GuardedCall<>(call, channel), channel);
        int max = channel.all().limits().calls();
        if (channel.all().calls(1) <= max) {
            events.start(headers, next);
        } else {
            channel.all().meter().add(ServerMetric.GRPC_CALLS_BUSY, 1);
            events.call.reject(
                    Code.TOO_MANY_REQUESTS,
                    "this node has " + max + " calls in progress, all that its heap allows (TRIJET_NODE_HEAP)");
        }
        return events;
    }

    /// Passes the events of one call to its handler.
    private final class Events<Q, A> extends ServerCall.Listener<Q> {
        private final GuardedCall<Q, A> call;
        private final GrpcChannel channel;
        private final Runnable invocation = this::invoke;
        private ServerCall.Listener<Q> handler = new ServerCall.Listener<>() {};

        Events(GuardedCall<Q, A> call, GrpcChannel channel) {
            this.call = call;
            this.channel = channel;
        }

        void start(Metadata headers, ServerCallHandler<Q, A> next) {
            guarded(() -> handler = next.startCall(call, headers));
        }

        /// Null from a `RequestParser`.
        @Override
        public void onMessage(@Nullable Q message) {
            if (message == null)
                call.reject(
                        Code.BAD_REQUEST,
                        "the request is malformed, or has more than " + RequestParser.MAX_FIELDS + " fields");
            else if (!call.isRejected()) guarded(() -> handler.onMessage(message));
        }

        /// Only a receive waits for the client to read: the other calls have small answers, and free resources.
        @Override
        public void onHalfClose() {
            if (call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.SERVER_STREAMING)
                channel.whenRead(invocation);
            else invoke();
        }

        private void invoke() {
            if (!call.isClosed()) guarded(handler::onHalfClose);
        }

        @Override
        public void onReady() {
            if (call.isStream()) call.drained();
            guarded(handler::onReady);
        }

        @Override
        public void onComplete() {
            end(call.isRejected() ? handler::onCancel : handler::onComplete);
        }

        @Override
        public void onCancel() {
            end(handler::onCancel);
        }

        private void end(Runnable lastEvent) {
            call.markClosed();
            channel.forget(invocation);
            call.drained();
            channel.all().calls(-1);
            guarded(lastEvent);
        }

        private void guarded(Runnable event) {
            faults.run(call.context(), event);
        }
    }
}
