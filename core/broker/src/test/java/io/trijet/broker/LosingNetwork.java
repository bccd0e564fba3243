// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/// Loses messages that a node sends, or parts of their text. For `TestCluster.Node.surroundings`.
record LosingNetwork(Network network, Loss loss, BiFunction<String, MemorySegment, MemorySegment> bodies)
        implements Network {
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

    /// Changes the bodies on one channel, as text with one character for each byte.
    static UnaryOperator<Environment> rewritingBodies(String rewritten, UnaryOperator<String> change) {
        return with((_, _, head) -> Optional.of(head), (channel, body) -> {
            if (!channel.equals(rewritten)) return body;
            var text = new String(body.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
            return MemorySegment.ofArray(change.apply(text).getBytes(StandardCharsets.ISO_8859_1));
        });
    }

    private static UnaryOperator<Environment> with(Loss loss) {
        return with(loss, (_, body) -> body);
    }

    private static UnaryOperator<Environment> with(Loss loss, BiFunction<String, MemorySegment, MemorySegment> bodies) {
        return usual -> new Environment(
                usual.clock(),
                usual.lanes(),
                usual.disk(),
                new LosingNetwork(usual.network(), loss, bodies),
                usual.randomness(),
                usual.meter(),
                usual.objects(),
                usual.memory(),
                usual.tuning());
    }

    @Override
    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
        loss.apply(to, channel, head).ifPresent(left -> network.send(to, channel, left, bodies.apply(channel, body)));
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
