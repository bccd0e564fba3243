// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

/// Handles one kind of request, on the shard's lane.
///
/// `request` and its bytes are valid only during the call. The exchange is answered once, now or later. Invalid client
/// input is checked and rejected; an exception is a bug, and `RequestGuard` decides whether it fails the request or the
/// node. A step that runs later, in its own task, waits through the `Exchange`.
@FunctionalInterface
public interface RequestHandler<R> {
    void handle(R request, Exchange exchange);
}
