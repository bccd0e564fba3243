// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.trijet.broker.SimulatedBroker;
import io.trijet.session.call.Abort;
import io.trijet.session.call.Caller;
import io.trijet.session.call.GrpcClientConnection;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Makes gRPC calls to a `SimulatedBroker`, without a socket. An exception in the port, or a call without a response,
/// is a finding.
public final class SimulatedGrpcClient {
    private static final Duration STEP = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMillis(300);
    private static final int MAX_STEPS = 200;

    private final SimulatedBroker broker;
    private final MessagingService service;
    private final Caller caller = Caller.of(
            new GrpcClientConnection(SimulatedBroker.CLIENT, false),
            name -> name.equals("x-mq-client-id") ? "client" : "");

    public SimulatedGrpcClient(SimulatedBroker broker) {
        this.broker = broker;
        service = new MessagingService(broker.node().parts(), () -> true);
    }

    /// Makes a call and returns the response messages received so far. A streaming call stays open.
    public List<MessageLite> call(Method method, byte[] request) {
        var answer = new Answer();
        boolean staysOpen = method.isStream() || method == Method.WATCH;
        service.open(method, caller, OptionalLong.of(TIMEOUT.toNanos()), answer).request(request);
        for (int step = 0; step < (staysOpen ? 5 : MAX_STEPS) && !answer.isEnded; step++) broker.pass(STEP);
        if (!staysOpen && !answer.isEnded) throw new AssertionError(method + " got no response");
        return answer.parts;
    }

    private static final class Answer implements Responder {
        private final List<MessageLite> parts = new ArrayList<>();
        private boolean isEnded;

        /// Records the message after serializing and parsing it, as a client would receive it.
        @Override
        public void send(MessageLite message) {
            try {
                parts.add(message.getParserForType().parseFrom(message.toByteArray()));
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError("a response cannot be decoded", e);
            }
        }

        @Override
        public void finish(List<? extends MessageLite> messages) {
            if (isEnded) throw new AssertionError("a call got two responses");
            messages.forEach(this::send);
            isEnded = true;
        }

        @Override
        public void abort(Abort code, String why) {
            finish(List.of());
        }

        @Override
        public void readNext() {}
    }
}
