// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The handlers by kind of request. Filled while a shard is assembled, then only read.
public final class RequestHandlers {
    private final Map<Class<?>, RequestHandler<?>> byRequest = new HashMap<>();
    /// The listener for clients' responses. By default they are unsolicited, and are dropped.
    private BiConsumer<Frame, Connection> responses = (_, _) -> {};
    private Function<ArrivedRequest, Optional<Response>> guard = _ -> Optional.empty();

    public <R> void on(Class<R> request, RequestHandler<? super R> handler) {
        var previous = byRequest.put(request, handler);
        if (previous != null) throw new IllegalStateException("two handlers for " + request.getSimpleName());
    }

    /// Sets the single listener for clients' responses to the broker's own requests (`Push`).
    public void onResponse(BiConsumer<Frame, Connection> listener) {
        responses = listener;
    }

    /// Sets the single check that can reject a request before it is handled, regardless of the node through which
    /// it entered.
    public void guard(Function<ArrivedRequest, Optional<Response>> rejection) {
        guard = rejection;
    }

    public Optional<Response> rejection(ArrivedRequest request) {
        return guard.apply(request);
    }

    public void response(Frame frame, Connection connection) {
        responses.accept(frame, connection);
    }

    public void handle(Object request, Exchange exchange) {
        var handler = of(request);
        if (handler != null) handler.handle(request, exchange);
        else
            exchange.reject(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "request code " + exchange.request().command().code() + " is not supported here");
    }

    /// Returns the request's handler, or null. The cast is safe because only `on` adds entries, and it pairs a
    /// class with a handler of that class.
    @SuppressWarnings("unchecked")
    private @Nullable RequestHandler<Object> of(Object request) {
        return (RequestHandler<Object>) byRequest.get(request.getClass());
    }
}
