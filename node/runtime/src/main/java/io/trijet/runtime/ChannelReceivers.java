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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Receivers of the members' messages: one for each channel, called on its own lane.
/// Any thread adds; the network's event loop delivers.
final class ChannelReceivers {
    private final Map<String, Registered> receivers = new ConcurrentSkipListMap<>();
    private final Meter meter;
    private final long maxWaitingBytes;
    private final MemberMemory memory;

    /// `waitingBytes`: of the copies on their way to a lane on another loop.
    private record Registered(Lane lane, Receiver receiver, AtomicLong waitingBytes) {}

    /// Messages for a lane are dropped while more than `maxWaitingBytes` wait for it.
    ChannelReceivers(Meter meter, long maxWaitingBytes, MemberMemory memory) {
        this.memory = memory;
        this.maxWaitingBytes = maxWaitingBytes;
        this.meter = meter;
    }

    void add(String channel, Lane lane, Receiver receiver) {
        receivers.put(channel, new Registered(lane, receiver, new AtomicLong()));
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
        if (to.lane().isCurrent())
            EventLoops.deliver(to.lane(), () -> to.receiver().received(peer, message.message()));
        else if (to.waitingBytes().get() > maxWaitingBytes
                || !memory.mayCopy(message.message().byteSize())) meter.add(ServerMetric.MEMBER_MESSAGES_DROPPED, 1);
        else post(to, peer, copyOf(message.message(), MemorySegment.NULL));
    }

    private void post(Registered to, NodeId peer, MemorySegment copy) {
        to.waitingBytes().addAndGet(copy.byteSize());
        memory.addCopies(copy.byteSize());
        to.lane().post(() -> {
            to.waitingBytes().addAndGet(-copy.byteSize());
            memory.addCopies(-copy.byteSize());
            to.receiver().received(peer, copy);
        });
    }

    /// Both parts as one message.
    static MemorySegment copyOf(MemorySegment head, MemorySegment body) {
        var copy = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + body.byteSize())]);
        MemorySegment.copy(head, 0, copy, 0, head.byteSize());
        MemorySegment.copy(body, 0, copy, head.byteSize(), body.byteSize());
        return copy;
    }
}
