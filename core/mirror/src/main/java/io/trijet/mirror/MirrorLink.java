// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;

/// The connections of a mirror to the nodes of one cluster.
public interface MirrorLink {
    /// A request with its timeout.
    record Call(int code, Fields fields, MemorySegment body, long timeoutNanos) {}

    /// Sends a request. The future completes asynchronously on the mirror's thread, with a response that the caller
    /// may retain. If no response arrives, it fails with a `SiteException`, but the request may still be executed.
    CompletableFuture<Frame> send(Address to, Call call);
}
