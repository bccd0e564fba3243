// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.grpc.wire.Code;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.session.call.Abort;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.Caller;
import io.trijet.session.call.Method;
import io.trijet.session.call.RequestParser;
import io.trijet.session.call.Responder;
import io.trijet.session.call.Statuses;
import io.trijet.session.send.SendQueues;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One call on one HTTP/2 stream. Passes its requests to the service, and writes its single response within the
/// connection's limits. Any thread may respond; the state is owned by the connection's loop.
///
/// The parts of a response are sent or rejected together. If not all of them are sent, the service sees the call as
/// cancelled and releases the messages that it popped for it.
final class GrpcCall implements Responder {
    /// Netty's estimated overhead for each queued response.
    private static final int RESPONSE_OVERHEAD_BYTES = 256;
    /// The estimated heap size of a call, excluding its headers and request. Charged a second time while its
    /// response is queued.
    private static final int CALL_BYTES = 640;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final RequestReader reader;
    private Method method = Method.TELEMETRY;

    /// The service's listener; null before the call is opened and after the listener is notified of a cancellation.
    private @Nullable CallListener listener;

    /// The `ReceiveMessage` request, if any, that is deferred until the client reads its queued responses.
    private @Nullable Runnable paused;

    /// The estimated heap size of this call, including its headers.
    private int baseBytes = CALL_BYTES;

    /// The bytes that count against the connection for this call.
    private long heldBytes;
    /// The part of those that the port charges to `CallMemory`. While the service has a request, it charges the call.
    private long chargedBytes;

    private boolean isEnded;
    /// Whether the request holds memory of a `MessageBudget`. Written before the service gets the request, so the
    /// service's thread may read it.
    private boolean hasClaim;

    GrpcCall(GrpcConnection connection, Http2Stream stream) {
        this.connection = connection;
        this.stream = stream;
        reader = new RequestReader(connection, stream, this);
    }

    RequestReader reader() {
        return reader;
    }

    // ---- client events

    /// Starts the call, or rejects it. `ofConnection` and `ofLoop` are the numbers of calls in flight on the
    /// connection and the event loop, including this one.
    void begin(Http2Headers headers, int ofConnection, int ofLoop) {
        hold(baseBytes);
        var path = String.valueOf(headers.path());
        var known = Method.at(path);
        if (!GrpcHeaders.isGrpc(headers)) end(GrpcHeaders.NO_GRPC, 0);
        else if (known.isEmpty())
            abort(
                    Abort.UNIMPLEMENTED,
                    path.endsWith("/SyncLiteSubscription")
                            ? "lite topics are not supported"
                            : "unknown method " + path);
        else {
            method = known.get();
            if (!isShed() && isWithinLimits(ofConnection, ofLoop)) open(headers);
        }
    }

    private boolean isShed() {
        if (method != Method.SEND_MESSAGE
                || !connection.client().backlog().shedsUnread(connection.loop().nanos())) return false;
        connection.loop().meter().add(BrokerMetric.SENDS_SHED, 1);
        afterRead(() -> finish(SendQueues.BUSY));
        return true;
    }

    private boolean isWithinLimits(int ofConnection, int ofLoop) {
        var limits = connection.loop().limits();
        if (ofLoop > limits.calls()) {
            connection.loop().meter().add(ServerMetric.GRPC_CALLS_BUSY, 1);
            rejectAfterRead("this node has " + limits.calls()
                    + " calls in progress, the maximum for its heap (TRIJET_NODE_HEAP)");
        } else if (ofConnection > limits.connectionCalls()) {
            rejectAfterRead("this connection has " + limits.connectionCalls() + " calls in progress: "
                    + Limit.MAX_CALLS_PER_CONNECTION.key() + " = " + limits.connectionCalls());
        } else return isWithinBudget(otherCallsBytes());
        return false;
    }

    private long otherCallsBytes() {
        return connection.limits().callBytes() - heldBytes;
    }

    private boolean isWithinBudget(long connectionBytes) {
        var memory = connection.loop().memory();
        if (memory.admits(method, connectionBytes)) return true;
        connection.loop().meter().add(ServerMetric.GRPC_CALLS_BUSY, 1);
        rejectAfterRead(memory.reject());
        return false;
    }

    private void rejectAfterRead(String why) {
        afterRead(() -> reject(Code.TOO_MANY_REQUESTS, why));
    }

    /// Defers a rejection until the current socket read is processed. By then a small request has usually arrived
    /// in full, so the stream needs no reset.
    private void afterRead(Runnable rejection) {
        reader.close();
        hold(0);
        connection
                .context()
                .executor()
                .execute(() -> unlessEnded(connection.limits().mayQueueRejection() ? rejection : this::reset));
    }

    /// Resets the stream with an error that clients report as `RESOURCE_EXHAUSTED`.
    private void reset() {
        connection.smallResponses().reset(stream, Http2Error.ENHANCE_YOUR_CALM);
    }

    private void hold(long bytes) {
        hold(bytes, bytes);
    }

    private void hold(long ofConnection, long charged) {
        connection.limits().calls(ofConnection - heldBytes);
        heldBytes = ofConnection;
        if (charged != chargedBytes) connection.loop().memory().add(charged - chargedBytes);
        chargedBytes = charged;
    }

    /// Charges additional heap to this call, for a small request body.
    void holdRequest(long bytes) {
        hold(heldBytes + bytes);
    }

    private void open(Http2Headers headers) {
        var caller = Caller.of(connection.client(), name -> {
            var text = GrpcHeaders.text(headers, name);
            baseBytes += text.length();
            return text;
        });
        hold(baseBytes);
        listener = connection.loop().service().open(method, caller, GrpcHeaders.timeoutNanos(headers), this);
    }

    /// Passes a complete request to the service. A `ReceiveMessage` request is deferred until the client has read
    /// its queued responses. Other requests are never deferred, because they have small responses and release
    /// resources.
    void request(byte[] bytes) {
        var service = Objects.requireNonNull(listener);
        // The headers of new calls arrive before the bodies of earlier ones. A call whose request is complete
        // therefore gets a more generous limit; otherwise new calls would starve it.
        if (!method.isStream() && !isWithinBudget(otherCallsBytes() / 2)) return;
        hasClaim = reader.hasClaim();
        if (method != Method.RECEIVE_MESSAGE)
            handOver(service, bytes, heldBytes + RequestParser.objectBytes(method, bytes));
        else {
            paused = () -> unlessEnded(() -> {
                paused = null;
                // A waiting receive is a long poll, which does not count against the connection's other calls.
                handOver(service, bytes, 0);
            });
            connection.limits().whenRead(paused);
        }
    }

    /// Passes the request and its charge to the service. The request keeps its room in the `MessageBudget`.
    private void handOver(CallListener service, byte[] request, long ofConnection) {
        hold(ofConnection, 0);
        reader.endCharge();
        service.request(request);
    }

    void halfClosed() {
        if (method.isStream()) Objects.requireNonNull(listener).halfClose();
        else reject(Code.BAD_REQUEST, "the call has no request");
    }

    /// Called when the stream closes. Cancels the call if it has no response yet. If a response is already being
    /// written, the call is cancelled only if that write fails.
    void closed() {
        hold(0);
        if (isEnded) return;
        markEnded();
        cancel();
    }

    private void cancel() {
        if (listener != null) listener.cancel();
        listener = null;
    }

    // ---- responses

    /// Cancels the call in the service, and responds with an error.
    void reject(Code code, String why) {
        cancel();
        method.reject(this, Statuses.of(code, why));
    }

    private void rejectAsBusy(String why) {
        connection.loop().meter().add(ServerMetric.GRPC_CALLS_BUSY, 1);
        reject(Code.TOO_MANY_REQUESTS, why);
    }

    @Override
    public void send(MessageLite message) {
        unlessEnded(() -> {
            var parts = List.of(message);
            long bytes = (long) size(parts) + RESPONSE_OVERHEAD_BYTES;
            connection.limits().queued(bytes);
            var written = write(parts).addListener(_ -> connection.limits().queued(-bytes));
            connection.limits().countUntil(written);
            connection.flushSoon();
        });
    }

    @Override
    public void finish(List<? extends MessageLite> parts) {
        unlessEnded(() -> {
            int bytes = size(parts);
            if (!connection.limits().hasRoom(bytes))
                rejectAsBusy("too many responses are waiting to be read (outbound-total); try again");
            else if (method != Method.RECEIVE_MESSAGE
                    && connection.smallResponses().fits(stream, bytes)) {
                // Receives are excluded, because they need to know whether their messages were written.
                markEnded();
                connection.smallResponses().add(stream, parts, bytes);
            } else {
                var _ = write(parts);
                end(GrpcHeaders.SUCCESS, bytes);
            }
        });
    }

    @Override
    public void abort(Abort code, String why) {
        unlessEnded(() -> {
            cancel();
            writeHeaders();
            end(GrpcHeaders.failure(code, why), 0);
        });
    }

    @Override
    public void readNext() {
        unlessEnded(() -> {
            hold(baseBytes);
            reader.readNext();
        });
    }

    @Override
    public void releaseRequest() {
        if (hasClaim) unlessEnded(reader::close);
        if (method != Method.RECEIVE_MESSAGE) unlessEnded(() -> hold(baseBytes));
    }

    private static int size(List<? extends MessageLite> parts) {
        int bytes = 0;
        for (var part : parts) bytes += RequestReader.PREFIX_BYTES + part.getSerializedSize();
        return bytes;
    }

    private void writeHeaders() {
        var ctx = connection.context();
        if (stream.isHeadersSent()) return;
        var _ = connection.encoder().writeHeaders(ctx, stream.id(), GrpcHeaders.BEGIN, 0, false, ctx.newPromise());
    }

    private ChannelFuture write(List<? extends MessageLite> parts) {
        var ctx = connection.context();
        writeHeaders();
        var bytes = ctx.alloc().ioBuffer(size(parts));
        try {
            encode(parts, bytes);
        } catch (RuntimeException e) {
            bytes.release();
            throw e;
        }
        return connection.encoder().writeData(ctx, stream.id(), bytes, 0, false, ctx.newPromise());
    }

    /// Serializes the messages directly into the socket buffer `bytes`, which must have enough capacity.
    static void encode(List<? extends MessageLite> parts, ByteBuf bytes) {
        try {
            for (var part : parts) {
                int length = part.getSerializedSize();
                bytes.writeByte(0).writeInt(length);
                var output = CodedOutputStream.newInstance(bytes.internalNioBuffer(bytes.writerIndex(), length));
                part.writeTo(output);
                output.flush();
                bytes.writerIndex(bytes.writerIndex() + length);
            }
        } catch (IOException e) {
            throw new IllegalStateException("a message is longer than its declared size", e);
        }
    }

    /// Writes the trailers that end the call. If the client is still sending, resets the stream afterwards.
    private void end(Http2Headers trailers, int answerBytes) {
        var ctx = connection.context();
        long bytes = (long) answerBytes + RESPONSE_OVERHEAD_BYTES;
        // A failed write may have closed the stream already.
        if (!isEnded) hold((long) baseBytes + CALL_BYTES);
        markEnded();
        connection.limits().queued(bytes);
        connection.limits().unsent(1);
        connection
                .encoder()
                .writeHeaders(ctx, stream.id(), trailers, 0, true, ctx.newPromise())
                .addListener(written -> {
                    connection.limits().queued(-bytes);
                    connection.limits().unsent(-1);
                    if (!written.isSuccess()) cancel();
                    else if (stream.state().remoteSideOpen()) {
                        var _ = connection.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise());
                        connection.flushSoon();
                    }
                });
        connection.flushSoon();
    }

    private void markEnded() {
        isEnded = true;
        reader.close();
        if (paused != null) connection.limits().forget(paused);
    }

    private void unlessEnded(Runnable step) {
        var loop = connection.context().executor();
        if (!loop.inEventLoop()) loop.execute(() -> unlessEnded(step));
        else if (!isEnded) step.run();
    }
}
