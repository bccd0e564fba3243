// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.EditResponses;
import io.trijet.protocol.Fields;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.ExpectedState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Previews and applies edits in any cluster, without blocking.
///
/// The controller computes the change if the cluster accepts edit requests. For RocketMQ, and for Trijet before its
/// upgrade is finished, `LegacyEdits` computes it in the client, with weaker guarantees.
public record EditClient(EditTransport transport) {
    /// Completes with a `Preview` or a failure, and changes nothing.
    public CompletableFuture<EditResult> preview(List<? extends Edit> edits) {
        var request = new EditRequest.PreviewEdits(List.copyOf(edits));
        return submit(request, legacy -> legacy.preview(request.edits()));
    }

    /// Completes with `Applied` or a failure. Takes at most `EditRequest.MAX_EDITS` edits.
    public CompletableFuture<EditResult> apply(List<? extends Edit> edits, ExpectedState expected) {
        var request = new EditRequest.ApplyEdits(List.copyOf(edits), expected);
        return submit(request, legacy -> legacy.apply(request.edits(), expected));
    }

    private CompletableFuture<EditResult> submit(
            EditRequest request, Function<LegacyEdits, CompletableFuture<EditResult>> fallback) {
        return transport.brokerNames().thenCompose(brokers -> {
            var legacy = new LegacyEdits(new LegacyCalls(transport, brokers));
            if (transport.dialect() != AdminDialect.EDITS) return fallback.apply(legacy);
            var sent = request.edits().stream().noneMatch(Edit.OfConfig.class::isInstance)
                    ? transport.sendToAnyNode(request.code(), Fields.NONE, request.encode())
                    : transport.send(brokers.getFirst(), request.code(), Fields.NONE, request.encode());
            return sent.thenApply(response -> EditResponses.read(request, response))
                    .thenCompose(result -> result instanceof EditRejection.Unsupported
                            ? fallback.apply(legacy)
                            : completedFuture(result));
        });
    }
}
