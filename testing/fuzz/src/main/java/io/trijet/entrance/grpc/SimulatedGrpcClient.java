// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trijet.broker.SimulatedBroker;
import io.trijet.protocol.Limits;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Makes gRPC calls to a `SimulatedBroker`, without a socket. An exception in the port, or a call that is not
/// answered, is a finding.
public final class SimulatedGrpcClient {
    private static final Duration STEP = Duration.ofMillis(20);
    private static final int MAX_STEPS = 200;
    /// The port measures deadlines in real time. With one that is this near and never comes, it neither polls nor
    /// retries, so a run depends on its input only.
    private static final Deadline NEAR = Deadline.after(100, TimeUnit.MILLISECONDS, new Deadline.Ticker() {
        @Override
        public long nanoTime() {
            return 0;
        }
    });

    private final SimulatedBroker broker;
    private final EmbeddedChannel loop = new EmbeddedChannel();
    /// Its tasks are never run.
    private final EmbeddedChannel deadlines = new EmbeddedChannel();
    private final List<Throwable> faults = new ArrayList<>();
    private final Attributes connection = GrpcConnection.filter().transportReady(Attributes.EMPTY);
    private final ServerServiceDefinition service;

    public SimulatedGrpcClient(SimulatedBroker broker) {
        this.broker = broker;
        loop.freezeTime();
        var settings = broker.node().config().settings();
        var parts = new GrpcPort.Parts(
                (frame, connection, _) -> broker.handle(frame, connection),
                broker.node(),
                () -> List.of(SimulatedBroker.NAME),
                Limits.DEFAULT,
                1,
                settings::delays,
                () -> List.of(SimulatedBroker.CLIENT));
        var timer = new GuardedExecutor(loop.eventLoop(), new CallFaults(faults::add));
        service = ServerInterceptors.intercept(GrpcPort.service(timer, parts), Caller.interceptor());
    }

    /// The parts of the answer so far; none if the request cannot be parsed. A stream stays open.
    public List<Object> call(MethodDescriptor<?, ?> method, byte[] request) {
        return call(Objects.requireNonNull(service.getMethod(method.getFullMethodName())), request);
    }

    private <Q, A> List<Object> call(ServerMethodDefinition<Q, A> method, byte[] bytes) {
        var call = new Answer<>(method.getMethodDescriptor());
        var request = call.method.parseRequest(new ByteArrayInputStream(bytes));
        if (request == null) return List.of();
        boolean isStream = !call.method.getType().clientSendsOneMessage();
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "client");
        Context.ROOT.withDeadline(NEAR, deadlines.eventLoop()).run(() -> {
            var listener = method.getServerCallHandler().startCall(call, headers);
            listener.onMessage(request);
            if (!isStream) listener.onHalfClose();
        });
        for (int step = 0; step < (isStream ? 5 : MAX_STEPS) && !call.isClosed; step++) pass(STEP);
        if (!isStream && !call.isClosed) throw new AssertionError(call.method.getBareMethodName() + " is not answered");
        return call.parts;
    }

    public void pass(Duration time) {
        broker.pass(time);
        loop.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        loop.runPendingTasks();
        if (!faults.isEmpty()) throw new AssertionError("a call failed", faults.getFirst());
    }

    private final class Answer<Q, A> extends ServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;
        private final List<Object> parts = new ArrayList<>();
        private boolean isClosed;

        Answer(MethodDescriptor<Q, A> method) {
            this.method = method;
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        /// As the client would read it.
        @Override
        public void sendMessage(A message) {
            parts.add(method.parseResponse(method.streamResponse(message)));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (isClosed) throw new AssertionError(method.getBareMethodName() + " is answered twice");
            isClosed = true;
        }

        @Override
        public Attributes getAttributes() {
            return connection;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}
