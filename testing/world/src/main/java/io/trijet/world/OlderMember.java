// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Set;

/// Makes a process of this version appear as version 0.1.0 to the members of its shards.
///
/// Versions are negotiated only in the hello. This process advertises protocol version 1, sees the others as version 1,
/// and ignores those that no longer support it.
public final class OlderMember {
    private static final byte OLD = 1;
    // Byte offsets in the hello message that a shard's members exchange.
    private static final long KIND = 1, ANSWER = 24, MIN_VERSION = 25, MAX_VERSION = 26;
    private static final byte HELLO = 1;

    private OlderMember() {}

    /// Wraps an environment so that its process appears as version 0.1.0 in the given shards.
    public static Environment of(Environment environment, Set<String> shards) {
        var network = environment.network();
        return new Environment(
                environment.clock(),
                environment.lanes(),
                environment.disk(),
                new Network() {
                    @Override
                    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
                        boolean isHello = shards.contains(channel) && isHello(head);
                        network.send(to, channel, isHello ? withOldVersion(head) : head, body);
                    }

                    @Override
                    public void onReceive(String channel, Lane lane, Receiver receiver) {
                        network.onReceive(
                                channel, lane, shards.contains(channel) ? new OldVersionReceiver(receiver) : receiver);
                    }

                    @Override
                    public void admit(NodeId member, Address address) {
                        network.admit(member, address);
                    }

                    @Override
                    public void dismiss(NodeId member) {
                        network.dismiss(member);
                    }

                    @Override
                    public long queuedBytes(NodeId to) {
                        return network.queuedBytes(to);
                    }
                },
                environment.randomness(),
                environment.meter(),
                environment.objects(),
                environment.memory(),
                environment.tuning());
    }

    private static boolean isHello(MemorySegment message) {
        return message.byteSize() > MAX_VERSION && message.get(ValueLayout.JAVA_BYTE, KIND) == HELLO;
    }

    private static MemorySegment withOldVersion(MemorySegment hello) {
        var bytes = MemorySegment.ofArray(hello.toArray(ValueLayout.JAVA_BYTE));
        assert bytes.get(ValueLayout.JAVA_BYTE, ANSWER) <= 1 : "not the layout of a hello";
        bytes.set(ValueLayout.JAVA_BYTE, MIN_VERSION, OLD);
        bytes.set(ValueLayout.JAVA_BYTE, MAX_VERSION, OLD);
        return bytes;
    }

    private record OldVersionReceiver(Network.Receiver receiver) implements Network.Receiver {
        @Override
        public void received(NodeId from, MemorySegment message) {
            if (!isHello(message)) receiver.received(from, message);
            else if (message.get(ValueLayout.JAVA_BYTE, MIN_VERSION) <= OLD)
                receiver.received(from, withOldVersion(message));
        }

        @Override
        public void connected(NodeId member) {
            receiver.connected(member);
        }

        @Override
        public void lost(NodeId member) {
            receiver.lost(member);
        }
    }
}
