// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.EditResponses;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.edit.client.AdminDialect;
import io.trijet.protocol.edit.client.EditClient;
import io.trijet.protocol.edit.client.EditTransport;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Applies edits to the topics and consumer groups of one cluster, which may also be RocketMQ or an earlier version.
record SiteEdits(SiteCalls calls) implements EditTransport {
    /// Applies an edit unconditionally, or fails with a `SiteException`.
    CompletableFuture<Void> apply(Edit edit) {
        return new EditClient(this).apply(List.of(edit), ExpectedState.ANY).thenAccept(this::requireApplied);
    }

    /// Applies the edits, provided that each resource still has the `before` state given in `planned`. Otherwise
    /// changes nothing and returns false. Any other failure is a `SiteException`.
    CompletableFuture<Boolean> applyIfUnchanged(List<? extends Edit> edits, List<? extends Difference> planned) {
        return new EditClient(this).apply(edits, ExpectedState.of(planned)).thenApply(result -> {
            if (result instanceof EditRejection.Conflict) return false;
            requireApplied(result);
            return true;
        });
    }

    private void requireApplied(EditResult result) {
        if (result instanceof EditResult.Failed failed) throw SiteException.of(failed);
    }

    @Override
    public CompletableFuture<List<String>> brokerNames() {
        return calls.brokerNames();
    }

    @Override
    public AdminDialect dialect() {
        return calls.dialect();
    }

    @Override
    public CompletableFuture<Response> send(String brokerName, int code, Fields fields, MemorySegment body) {
        return calls.anyResponse(brokerName, new MirrorLink.Call(code, fields, body, SiteCalls.TIMEOUT_NANOS))
                .thenApply(response -> code == RequestCode.APPLY_EDITS ? requireKnownOutcome(response) : response);
    }

    /// Returns the response to an `APPLY_EDITS` request, or throws a retriable exception if it is neither a success
    /// nor a definite rejection. This does not suit RocketMQ's admin requests, which older Trijet versions reject
    /// with a generic error code.
    private static Response requireKnownOutcome(Response response) {
        if (response.code() != ResponseCode.SUCCESS
                && EditResponses.failure(response) instanceof EditResult.Unknown unknown)
            throw new SiteException(SiteException.Kind.BUSY, "the outcome of an edit is unknown: " + unknown.remark());
        return response;
    }
}
