// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/// Loses messages that a node sends, or parts of their text. For `TestCluster.Node.surroundings`.
record LosingNetwork(Network network, Loss loss) implements Network {
    /// What is left of a message's head; empty if the message is lost.
    interface Loss {
        Optional<MemorySegment> apply(NodeId to, String channel, MemorySegment head);
    }

    static UnaryOperator<Environment> where(BiPredicate<NodeId, String> isLost) {
        return with((to, channel, head) -> isLost.test(to, channel) ? Optional.empty() : Optional.of(head));
    }

    static UnaryOperator<Environment> rewriting(String rewritten, UnaryOperator<String> change) {
        return with((_, channel, head) ->
                Optional.of(channel.equals(rewritten) ? TestClient.bytes(change.apply(TestClient.text(head))) : head));
    }

    private static UnaryOperator<Environment> with(Loss loss) {
        return usual -> new Environment(
                usual.clock(),
                usual.lanes(),
                usual.disk(),
                new LosingNetwork(usual.network(), loss),
                usual.randomness(),
                usual.meter(),
                usual.objects(),
                usual.memory(),
                usual.tuning());
    }

    @Override
    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
        loss.apply(to, channel, head).ifPresent(left -> network.send(to, channel, left, body));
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
