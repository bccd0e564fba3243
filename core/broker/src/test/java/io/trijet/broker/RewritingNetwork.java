// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.Network.Receiver;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.util.function.UnaryOperator;

/// Changes the texts that a node sends on one channel.
record RewritingNetwork(Network network, String rewritten, UnaryOperator<String> change) implements Network {
    /// For `TestCluster.Node.surroundings`.
    static UnaryOperator<Environment> on(String rewritten, UnaryOperator<String> change) {
        return usual -> new Environment(
                usual.clock(),
                usual.lanes(),
                usual.disk(),
                new RewritingNetwork(usual.network(), rewritten, change),
                usual.randomness(),
                usual.meter(),
                usual.objects(),
                usual.memory());
    }

    @Override
    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
        var sent = channel.equals(rewritten) ? TestClient.bytes(change.apply(TestClient.text(head))) : head;
        network.send(to, channel, sent, body);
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
