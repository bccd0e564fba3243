// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.protocol.HeapBytes;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.lang.foreign.MemorySegment;

/// Sends the node list to the members once it has changed: to each member when it connects, and to one member per
/// second in turn, because that message may be lost.
///
/// A node that was down during the change may not know the current leader, and could not learn of it from any log.
public final class NodeListExchange implements Feature {
    /// The network channel for node lists. Its name cannot clash with a shard's.
    private static final String CHANNEL = "cluster nodes";

    private final ShardContext context;
    private final KnownNodes nodes;
    private final Network network;
    private long turn;

    public NodeListExchange(ShardContext context, KnownNodes nodes) {
        this.context = context;
        this.nodes = nodes;
        network = context.environment().network();
    }

    @Override
    public void start() {
        network.onReceive(CHANNEL, context.lane(), new Incoming());
    }

    @Override
    public void everySecond() {
        var config = context.config();
        var list = config.nodes().list();
        if (list.isAsFormed()) return;
        var members = config.members();
        var next = members.get(Math.floorMod(turn++, members.size())).node();
        if (!next.equals(config.self())) send(network, next, list);
    }

    static void send(Network network, NodeId member, NodeList list) {
        network.send(member, CHANNEL, HeapBytes.of(list.toString()), MemorySegment.NULL);
    }

    /// Returns whether a received node list conflicts with this node's own, as after independent forced recoveries
    /// on both sides of a partition. Such a list is ignored even if its version is higher, because only the
    /// operator can choose which side to keep.
    private boolean isRival(NodeList list) {
        var own = context.config().nodes().list();
        return list.generation() == own.generation() && !list.continues(own);
    }

    private final class Incoming implements Network.Receiver {
        @Override
        public void received(NodeId from, MemorySegment message) {
            try {
                if (message.byteSize() > 2L * NodeList.MAX_CHARS) throw new IllegalArgumentException("too long");
                var list = NodeList.parse(HeapBytes.text(message));
                if (!isRival(list)) nodes.report(list);
            } catch (IllegalArgumentException _) {
                context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
            }
        }

        @Override
        public void connected(NodeId member) {
            var list = context.config().nodes().list();
            if (!list.isAsFormed()) send(network, member, list);
        }
    }
}
