// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Network.Receiver;
import io.trijet.environment.NodeId;
import io.trijet.runtime.MemberFrame.Received;
import io.trijet.runtime.metrics.ServerMetric;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/// Receivers of the members' messages: one for each channel, called on its own lane.
/// Any thread adds; the network's event loop delivers.
final class ChannelReceivers {
    private final Map<String, Registered> receivers = new ConcurrentSkipListMap<>();
    private final Meter meter;

    private record Registered(Lane lane, Receiver receiver) {}

    ChannelReceivers(Meter meter) {
        this.meter = meter;
    }

    void add(String channel, Lane lane, Receiver receiver) {
        receivers.put(channel, new Registered(lane, receiver));
    }

    /// All of them.
    void report(Consumer<Receiver> what) {
        for (var each : receivers.values()) EventLoops.deliver(each.lane(), () -> what.accept(each.receiver()));
    }

    /// `message` is only valid during the call, so another lane gets a copy.
    void deliver(NodeId peer, Received message) {
        var to = receivers.get(message.channel());
        if (to == null) {
            meter.add(ServerMetric.MEMBER_MESSAGES_UNHEARD, 1);
            return;
        }
        meter.add(ServerMetric.MEMBER_BYTES_RECEIVED, message.message().byteSize());
        var bytes = to.lane().isCurrent() ? message.message() : copyOf(message.message(), MemorySegment.NULL);
        EventLoops.deliver(to.lane(), () -> to.receiver().received(peer, bytes));
    }

    /// Both parts as one message.
    static MemorySegment copyOf(MemorySegment head, MemorySegment body) {
        var copy = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + body.byteSize())]);
        MemorySegment.copy(head, 0, copy, 0, head.byteSize());
        MemorySegment.copy(body, 0, copy, head.byteSize(), body.byteSize());
        return copy;
    }
}
