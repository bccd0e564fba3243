// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.trijet.grpc.wire.Code;
import io.trijet.runtime.metrics.ServerMetric;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A call that gets exactly one answer, within its connection's limits. Any thread may answer or reject it; its
/// state is owned by the connection's loop.
///
/// Except on a stream, the parts of an answer are collected and then sent or rejected together. A rejection cancels
/// the call's context, so that messages popped for it are released as if the client had disconnected.
final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final Context.Key<GuardedCall<?, ?>> KEY = Context.key("call");

    private final GrpcChannel channel;
    private final Context.CancellableContext context;
    private final int streamId;
    private final List<A> parts = new ArrayList<>();
    private @Nullable Metadata headers;
    private long queuedBytes;
    private boolean isClosed;
    private boolean isRejected;

    /// While the call's headers are read.
    GuardedCall(ServerCall<Q, A> call, GrpcChannel channel) {
        super(call);
        this.channel = channel;
        context = Context.current().withValue(KEY, this).withCancellation();
        streamId = channel.inbound().open(this);
    }

    /// The call for which work in this context is done; null for work that belongs to none.
    static @Nullable GuardedCall<?, ?> in(Context context) {
        return KEY.get(context);
    }

    Context context() {
        return context;
    }

    Executor loop() {
        return channel.eventLoop();
    }

    /// Whether both sides send many messages.
    boolean isStream() {
        return !getMethodDescriptor().getType().clientSendsOneMessage();
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isRejected() {
        return isRejected;
    }

    @Override
    public void sendHeaders(Metadata sent) {
        unlessClosed(() -> {
            if (isStream()) delegate().sendHeaders(sent);
            else headers = sent;
        });
    }

    @Override
    public void sendMessage(A message) {
        unlessClosed(() -> {
            if (isStream()) write(message);
            else parts.add(message);
        });
    }

    @Override
    public void close(Status status, Metadata trailers) {
        unlessClosed(() -> {
            if (channel.hasRoom(parts.stream().mapToLong(GuardedCall::size).sum())) {
                if (headers != null) delegate().sendHeaders(headers);
                parts.forEach(this::write);
                markClosed();
                delegate().close(status, trailers);
            } else {
                channel.all().meter().add(ServerMetric.GRPC_CALLS_BUSY, 1);
                reject(Code.TOO_MANY_REQUESTS, "too many answers wait to be read (outbound-total); try again");
            }
        });
    }

    /// Answers with an error, unless the call is answered already.
    void reject(Code code, String why) {
        unlessClosed(() -> {
            markClosed();
            isRejected = true;
            var status = statusOf(code);
            if (isStream()) delegate().close(status.withDescription(why), new Metadata());
            else RefusedCalls.refuse(delegate(), code, why);
            context.cancel(status.withDescription(why).asException());
        });
    }

    private static Status statusOf(Code code) {
        if (code == Code.TOO_MANY_REQUESTS) return Status.RESOURCE_EXHAUSTED;
        return code == Code.BAD_REQUEST ? Status.INVALID_ARGUMENT : Status.INTERNAL;
    }

    private void write(A message) {
        long bytes = size(message);
        queuedBytes += bytes;
        channel.queued(bytes);
        delegate().sendMessage(message);
        if (isStream() && delegate().isReady()) drained();
    }

    private static long size(Object message) {
        return message instanceof MessageLite known ? known.getSerializedSize() : 0;
    }

    /// What was written has left, or is dropped.
    void drained() {
        long bytes = queuedBytes;
        queuedBytes = 0;
        channel.queued(-bytes);
    }

    /// Nothing more is read or written. Idempotent.
    void markClosed() {
        isClosed = true;
        parts.clear();
        channel.inbound().close(streamId);
    }

    private void unlessClosed(Runnable step) {
        if (!channel.eventLoop().inEventLoop()) channel.eventLoop().execute(() -> unlessClosed(step));
        else if (!isClosed) step.run();
    }
}
