// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.replication.Leadership;
import io.trijet.shard.view.NodeView.ShardView;

/// Reads the current state of one replica, on its lane. Unlike `ViewPublisher` it publishes nothing, so no decision of
/// the node depends on when or how often it is used.
public final class ReplicaProbe {
    private final ShardParts parts;
    private final ShardServices services;

    /// The replica's role and log positions, which are cheaper to read than its full status.
    public record Positions(
            Leadership leadership, long start, long end, long persistedEnd, long safeEnd, long indexedEnd) {}

    ReplicaProbe(ShardParts parts) {
        this.parts = parts;
        services = parts.services();
    }

    public Positions positions() {
        var log = services.storage().log();
        var replication = services.replication();
        return new Positions(
                replication.leadership(),
                log.startPosition(),
                log.end(),
                log.persistedEnd(),
                replication.safeEnd(),
                parts.indexer().position());
    }

    /// Returns the number of indexed half messages that are still undecided.
    public long pendingTransactionCount() {
        return services.storage().transactions().count();
    }

    public ShardView view() {
        return new ShardView(
                services.context().name(),
                services.replication().view(),
                parts.indexer().position(),
                services.accounts(services.state().machine().state()),
                services.storage().log().damagedRanges(),
                services.storage().log().scrubPasses(),
                ViewPublisher.rejections(services),
                services.storage().sizes()::averages);
    }
}
