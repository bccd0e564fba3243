// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.feature;

import io.trijet.environment.Connection;
import io.trijet.replication.Leadership;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.view.NodeView;

/// A component of one shard's broker: its request handlers and its reactions to changes of the shard. Owned by the
/// shard's lane.
public interface Feature {
    /// Registers the feature's request handlers, if any. Called once, before the shard starts.
    default void install(RequestHandlers handlers) {}

    /// Called on the shard's lane when the shard starts.
    default void start() {}

    /// Called when this node loses leadership, and when it is ready to serve requests as the new leader, after
    /// scanning the log's tail.
    default void leadership(Leadership leadership) {}

    /// Called after the log was truncated or reset and the state rebuilt. The feature must discard everything
    /// derived from the old state.
    default void rebuilt() {}

    /// Called when the node starts to shut down. The feature must respond to its pending long polls now. Closing
    /// their connections would not end them: after `GO_AWAY` the Java client switches to a new connection, and
    /// ignores the closing of the old one.
    default void draining() {}

    /// Called when a client has been sent to another node. The feature must respond to the long polls of that
    /// connection now, for the same reason.
    default void clientMoved(Connection connection) {}

    /// Called once a second after the shard has started.
    default void everySecond() {}

    /// Adds the feature's status to the node's view.
    default void describe(NodeView.Builder view) {}

    /// Called on the first shard's features when a shard is added to the process.
    default void shardAdded() {}
}
