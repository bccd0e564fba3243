// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.trijet.session.call.Abort;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.CallService;
import io.trijet.session.call.Caller;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A call to a `CallService` without a transport, and what its client has received.
final class RecordedCall implements Responder {
    private final List<MessageLite> received = new ArrayList<>();
    private final CallListener listener;
    private Optional<String> failure = Optional.empty();
    private boolean isEnded;
    private boolean holdsRequest = true;

    /// Sends the request. A stream stays open.
    RecordedCall(CallService service, Caller caller, Message request, Duration timeout) {
        this(service, caller, Method.of(request), request.toByteArray(), timeout);
    }

    RecordedCall(CallService service, Caller caller, Method method, byte[] request, Duration timeout) {
        listener = service.open(method, caller, OptionalLong.of(timeout.toNanos()), this);
        listener.request(request);
    }

    /// A further request on a stream.
    void request(Message request) {
        listener.request(request.toByteArray());
    }

    void halfClose() {
        listener.halfClose();
    }

    void cancel() {
        listener.cancel();
    }

    boolean isEnded() {
        return isEnded;
    }

    <A> List<A> received(Class<A> type) {
        return received.stream().map(type::cast).toList();
    }

    /// The gRPC status and its text, if the call was aborted.
    Optional<String> failure() {
        return failure;
    }

    @Override
    public void send(MessageLite message) {
        if (!isEnded) received.add(message);
    }

    @Override
    public void finish(List<? extends MessageLite> messages) {
        messages.forEach(this::send);
        isEnded = true;
    }

    @Override
    public void abort(Abort code, String why) {
        if (!isEnded) failure = Optional.of(code + ": " + why);
        isEnded = true;
    }

    @Override
    public void readNext() {}

    @Override
    public void releaseRequest() {
        holdsRequest = false;
    }

    boolean holdsRequest() {
        return holdsRequest;
    }

    void forgetReceived() {
        received.clear();
    }
}
