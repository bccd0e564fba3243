// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/// Loses what a node sends to certain members on certain channels.
record LosingNetwork(Network network, BiPredicate<NodeId, String> isLost) implements Network {
    /// For `TestCluster.Node.surroundings`.
    static UnaryOperator<Environment> where(BiPredicate<NodeId, String> isLost) {
        return usual -> new Environment(
                usual.clock(),
                usual.lanes(),
                usual.disk(),
                new LosingNetwork(usual.network(), isLost),
                usual.randomness(),
                usual.meter(),
                usual.objects(),
                usual.memory());
    }

    @Override
    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
        if (!isLost.test(to, channel)) network.send(to, channel, head, body);
    }

    @Override
    public void onReceive(String channel, Lane lane, Receiver receiver) {
        network.onReceive(channel, lane, receiver);
    }

    @Override
    public long queuedBytes(NodeId to) {
        return network.queuedBytes(to);
    }

    @Override
    public void admit(NodeId member, Address address) {
        network.admit(member, address);
    }

    @Override
    public void dismiss(NodeId member) {
        network.dismiss(member);
    }
}
