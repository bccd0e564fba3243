// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.feature;

import io.trijet.replication.Leadership;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.view.NodeView;

/// A component of one shard's broker: its request handlers and its reactions to changes of the shard. Owned by the
/// shard's lane.
public interface Feature {
    /// Registers its request handlers, if it has any. Called once, before the shard starts.
    default void install(RequestHandlers handlers) {}

    /// The shard begins, on its lane.
    default void start() {}

    /// Leadership began (the tail is scanned, requests may be served) or ended.
    default void leadership(Leadership leadership) {}

    /// The log was cut or restarted and the state was rebuilt: forget everything derived from it.
    default void rebuilt() {}

    /// The node shuts down: respond now to requests that wait for messages. Closing their connection is not enough,
    /// because a Java client ignores the end of a connection that it has left after `GO_AWAY`.
    default void draining() {}

    /// Once a second, from the start on.
    default void everySecond() {}

    /// Adds its part to the node's view.
    default void describe(NodeView.Builder view) {}

    /// Called on the first shard's features when a shard is added to the process.
    default void shardAdded() {}
}
