// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

/// Handles one kind of request, on the shard's lane.
///
/// `request` and the bytes in it are valid during the call only. The exchange is answered once, now or later. What
/// a client may get wrong is checked and rejected; an exception is a bug, and `RequestGuard` decides what it ends. A
/// step that runs later, in a task of its own, goes through `Exchange.guard`.
@FunctionalInterface
public interface RequestHandler<R> {
    void handle(R request, Exchange exchange);
}
