// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Request;
import io.trijet.shard.message.MessageFinder.Found;
import io.trijet.shard.request.ArrivedRequest;
import java.util.function.Consumer;

/// One shard of this node, as seen by the `RequestRouter`. Thread-safe.
public interface ShardEndpoint {
    /// Handles a request for the shard. On the shard's lane it is handled before this returns; on any other thread
    /// it is copied and submitted to that lane, or rejected as busy if the lane is full.
    void handle(ArrivedRequest request);

    /// Handles a client's response to a request from this node.
    void answered(Frame answer, Connection client);

    /// Called when a request must be routed again because `leader` is unreachable. Either it was never sent, or it
    /// is safe to repeat. Takes ownership of `own`.
    void unsent(ArrivedRequest own, NodeId leader);

    /// Called when node `by` returns a forwarded request unexecuted, because it is not the shard's leader. Takes
    /// ownership of `own`.
    void givenBack(ArrivedRequest own, NodeId by);

    /// Called when a member becomes reachable. Resumes the requests that wait to be forwarded to it.
    void reached(NodeId member);

    /// Looks up a message as `MessageFinder.find` does; `whenFound` is called on `lane`.
    void find(Request.OfMessage request, ArrivedRequest by, Lane lane, Consumer<Found> whenFound);
}
