// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Environment;
import io.trijet.environment.NodeId;
import io.trijet.protocol.HeapBytes;
import io.trijet.replication.report.ReportChannel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Sends the node list to the members once it has changed: to each member when it connects, and to one member per
/// second in turn, because that message may be lost.
///
/// A node that was down during the change may not know the current leader, and could not learn of it from any log.
public final class NodeListExchange implements Feature {
    private static final ReportChannel.Format<NodeList> FORMAT = new ReportChannel.Format<>(
            "cluster nodes",
            list -> HeapBytes.of(list.toString()),
            NodeListExchange::decode,
            BrokerMetric.REQUESTS_MALFORMED);

    private final ShardContext context;
    private final KnownNodes nodes;
    private final ReportChannel<NodeList> channel;
    private long turn;

    public NodeListExchange(ShardContext context, KnownNodes nodes) {
        this.context = context;
        this.nodes = nodes;
        channel = channelIn(context.environment());
    }

    @Override
    public void start() {
        channel.open(context.lane(), new Incoming());
    }

    @Override
    public void everySecond() {
        var config = context.config();
        var list = config.nodes().list();
        if (list.isAsFormed()) return;
        var members = config.members();
        var next = members.get(Math.floorMod(turn++, members.size())).node();
        if (!next.equals(config.self())) channel.send(next, list);
    }

    static ReportChannel<NodeList> channelIn(Environment environment) {
        return new ReportChannel<>(FORMAT, ReportChannel.EVERY_VERSION, environment.network(), environment.meter());
    }

    private static Optional<NodeList> decode(MemorySegment message) {
        if (message.byteSize() > 2L * NodeList.MAX_CHARS) return Optional.empty();
        try {
            return Optional.of(NodeList.parse(HeapBytes.text(message)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether a received node list conflicts with this node's own, as after independent forced recoveries
    /// on both sides of a partition. Such a list is ignored even if its version is higher, because only the
    /// operator can choose which side to keep.
    private boolean isRival(NodeList list) {
        var own = context.config().nodes().list();
        return list.generation() == own.generation() && !list.continues(own);
    }

    private final class Incoming implements ReportChannel.Listener<NodeList> {
        @Override
        public void received(NodeId from, NodeList list) {
            try {
                if (!isRival(list)) nodes.report(list);
            } catch (IllegalArgumentException _) {
                // Another node's list must not stop this one.
                context.meter().add(FORMAT.malformed(), 1);
            }
        }

        @Override
        public void connected(NodeId member) {
            var list = context.config().nodes().list();
            if (!list.isAsFormed()) channel.send(member, list);
        }
    }
}
