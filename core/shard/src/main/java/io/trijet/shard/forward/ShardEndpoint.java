// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.forward;

import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Request;
import io.trijet.shard.message.MessageFinder.Found;
import io.trijet.shard.request.ArrivedRequest;
import java.util.function.Consumer;

/// One shard of this node, as seen by the `RequestRouter`. Any thread.
public interface ShardEndpoint {
    /// Takes a request that concerns the shard. On the shard's lane it is handled before this returns;
    /// elsewhere it is copied and hops there, or is refused as busy if the lane is full.
    void handle(ArrivedRequest request);

    /// Takes what a client answers to a question of this node.
    void answered(Frame answer, Connection client);

    /// The shard's leader, to whom a request was to be handed over, cannot be reached: nothing of the request
    /// was sent, or it is repeatable. `own` is the callee's.
    void unsent(ArrivedRequest own, NodeId leader);

    /// `by`, to whom a request was handed over, does not lead the shard and did nothing of it. `own` is
    /// the callee's.
    void givenBack(ArrivedRequest own, NodeId by);

    /// A member can be reached: what waits to be handed over to it goes on.
    void reached(NodeId member);

    /// Looks for a message as `MessageFinder.find` does; `whenFound` hears on `lane`.
    void find(Request.OfMessage request, ArrivedRequest by, Lane lane, Consumer<Found> whenFound);
}
