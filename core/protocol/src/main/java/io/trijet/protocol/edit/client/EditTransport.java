// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Carries the requests of an `EditClient` to one cluster.
///
/// A response with any code completes its future normally. A future that fails also fails the client's result, with
/// the same cause.
public interface EditTransport {
    /// Returns all broker names, including those without a leader. Edit requests go to the first.
    CompletableFuture<List<String>> brokerNames();

    /// Returns the cluster's dialect. Called only after `brokerNames` has completed.
    AdminDialect dialect();

    /// Returns whether the first broker name's leader also has the topics and groups of this one, as in Trijet. A
    /// RocketMQ broker has only its own.
    default CompletableFuture<Boolean> sharesCatalog(String brokerName) {
        return CompletableFuture.completedFuture(dialect() == AdminDialect.EDITS);
    }

    /// Sends a request to the leader of a shard, without adding fields.
    CompletableFuture<Response> send(String brokerName, int code, Fields fields, MemorySegment body);

    /// Sends a request about users or settings, which any node accepts.
    default CompletableFuture<Response> sendToAnyNode(int code, Fields fields, MemorySegment body) {
        return brokerNames().thenCompose(names -> send(names.getFirst(), code, fields, body));
    }
}
