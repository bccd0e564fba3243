// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.trijet.grpc.wire.Code;
import io.trijet.shard.config.Limit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Refuses calls of a connection that has too many in progress. Any thread.
///
/// HTTP/2's own limit is not used: above it clients let calls wait without a word, sends behind long polls.
final class CallLimit extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<AtomicInteger> IN_PROGRESS = Attributes.Key.create("calls-in-progress");

    private final int most;

    CallLimit(int most) {
        this.most = most;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        return connection.toBuilder().set(IN_PROGRESS, new AtomicInteger()).build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        @Nullable AtomicInteger inProgress = call.getAttributes().get(IN_PROGRESS);
        if (inProgress == null) throw new AssertionError("the filter is not installed");
        if (inProgress.incrementAndGet() > most) {
            inProgress.decrementAndGet();
            return RefusedCalls.refuse(
                    call,
                    Code.TOO_MANY_REQUESTS,
                    "this connection has " + most + " calls in progress: " + Limit.MAX_CALLS_PER_CONNECTION.key()
                            + " = " + most);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onComplete() {
                inProgress.decrementAndGet();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                inProgress.decrementAndGet();
                super.onCancel();
            }
        };
    }
}
