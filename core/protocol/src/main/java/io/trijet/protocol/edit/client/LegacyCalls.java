// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.EditResponses;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.json.MalformedJsonException;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The requests of one `LegacyEdits` operation, which are sent one at a time and stop at the first error response.
final class LegacyCalls {
    /// Carries an error to the end of a chain of futures.
    private static final class Aborted extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient EditResult.Failed failure;

        Aborted(EditResult.Failed failure) {
            super(failure.remark(), null, false, false);
            this.failure = failure;
        }
    }

    private final EditTransport transport;
    private final List<String> brokers;
    private final Map<String, CompletableFuture<Boolean>> sharesCatalog = new HashMap<>();
    private boolean hasWritten;

    LegacyCalls(EditTransport transport, List<String> brokers) {
        this.transport = transport;
        this.brokers = brokers;
    }

    List<String> brokers() {
        return brokers;
    }

    boolean isVersion4() {
        return transport.dialect() == AdminDialect.VERSION_4;
    }

    CompletableFuture<Response> send(String broker, int code, Fields.Builder fields, MemorySegment body) {
        return transport.send(broker, code, fields.add("bname", broker).build(), body);
    }

    /// Sends a request that reads a shard's topics or groups. In Trijet it goes to the first shard's leader,
    /// because the catalog of any other node may lag.
    CompletableFuture<Response> read(String broker, int code, Fields.Builder fields) {
        var first = brokers.getFirst();
        var isShared = broker.equals(first)
                ? completedFuture(true)
                : sharesCatalog.computeIfAbsent(broker, transport::sharesCatalog);
        return isShared.thenCompose(asksFirst -> transport.send(
                asksFirst ? first : broker, code, fields.add("bname", broker).build(), Response.NO_BODY));
    }

    CompletableFuture<Response> sendToAnyNode(int code, Fields fields, MemorySegment body) {
        return transport.sendToAnyNode(code, fields, body);
    }

    /// Records a successful write, or aborts the operation.
    void requireWritten(Response response) {
        requireSuccess(response);
        hasWritten = true;
    }

    /// Decodes a successful response. Aborts the operation if the response is an error or malformed.
    static <T> T decode(Response response, Function<Response, T> decoder) {
        requireSuccess(response);
        try {
            return decoder.apply(response);
        } catch (MalformedJsonException | IllegalArgumentException e) {
            throw abort(
                    new EditResult.Unknown(ResponseCode.SYSTEM_ERROR, "cannot decode the response: " + e.getMessage()));
        }
    }

    private static void requireSuccess(Response response) {
        if (response.code() != ResponseCode.SUCCESS) throw abort(EditResponses.failure(response));
    }

    /// Returns the exception that ends the operation with this result.
    static RuntimeException abort(EditResult.Failed failure) {
        return new Aborted(failure);
    }

    /// Returns the operation's result or the failure that aborted it. A rejection after a successful write becomes
    /// `Unknown`, because a rejection promises that nothing has changed.
    CompletableFuture<EditResult> result(CompletableFuture<EditResult> operation) {
        return operation.exceptionallyCompose(thrown -> {
            if (!(thrown.getCause() instanceof Aborted aborted)) return CompletableFuture.failedFuture(thrown);
            var failure = aborted.failure;
            return completedFuture(hasWritten ? new EditResult.Unknown(failure.code(), failure.remark()) : failure);
        });
    }

    static CompletableFuture<Void> done() {
        return CompletableFuture.allOf();
    }

    /// Runs `step` for each item sequentially, and stops at the first failure.
    static <T> CompletableFuture<Void> sequentially(Collection<T> items, Function<T, CompletableFuture<Void>> step) {
        var chain = done();
        for (var item : items) chain = chain.thenCompose(_ -> step.apply(item));
        return chain;
    }
}
