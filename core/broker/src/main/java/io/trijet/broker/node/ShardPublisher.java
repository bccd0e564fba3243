// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;

/// Publishes a shard's state to the rest of the node: its leader and, for the first shard, the cluster's catalog and
/// feature level. Owned by the shard's lane.
final class ShardPublisher {
    private final ShardParts parts;
    private final ShardServices services;
    private final ShardContext context;
    private final NodeParts node;

    ShardPublisher(ShardParts parts) {
        this.parts = parts;
        services = parts.services();
        context = services.context();
        node = services.node();
    }

    void reportLeadership() {
        var known = services.leadership();
        int number = context.number();
        long now = context.clock().nanos();
        // A leader without space still leads, and nothing reports it again when space returns.
        boolean leadsHere = services.writing().appender().mayFreeSpace();
        node.routes().leads().report(number, known.term(), known.leader(), leadsHere, now);
        known.leader().ifPresent(leader -> node.requests().forwarder().onNewLeader(number, leader));
    }

    /// Publishes the committed cluster metadata to the rest of the node, if this is the first shard. A new leader
    /// publishes nothing until it has scanned the uncommitted tail of its log.
    void publishCatalog(Leadership leadership) {
        if (!context.isFirst()) return;
        boolean leads = services.writing().appender().isLeading();
        if (!leads && leadership instanceof Leadership.Leading) return;
        var machine = services.state().machine();
        var indexer = parts.indexer();
        parts.orStop(() -> node.cluster().level().raise(machine.safeState().level()));
        node.cluster().nodes().report(machine.safeState().nodes(context.config().clusterId()));
        var safe = machine.safeState().catalog();
        boolean isWhole = leads ? safe.hasVersionsOf(machine.state().catalog()) : indexer.hasCaughtUp();
        long position = leads ? services.replication().safeEnd() : indexer.position();
        node.cluster().catalog().publish(safe, position, isWhole);
    }
}
