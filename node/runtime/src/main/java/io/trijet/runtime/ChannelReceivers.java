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

/// The receivers of member messages: one per channel, each called on its own lane. Any thread may add a receiver; the
/// network's event loop delivers the messages.
final class ChannelReceivers {
    private final Map<String, Registered> receivers = new ConcurrentSkipListMap<>();
    private final Meter meter;
    private final long maxWaitingBytes;
    private final MemberMemory memory;

    /// A receiver and its lane (single-threaded executor). `waitingBytes` is the total size of the messages that
    /// are queued for the receiver.
    private record Registered(Lane lane, Receiver receiver, AtomicLong waitingBytes) {}

    /// Creates a registry that drops a receiver's messages while more than `maxWaitingBytes` are queued for it.
    ChannelReceivers(Meter meter, long maxWaitingBytes, MemberMemory memory) {
        this.memory = memory;
        this.maxWaitingBytes = maxWaitingBytes;
        this.meter = meter;
    }

    void add(String channel, Lane lane, Receiver receiver) {
        receivers.put(channel, new Registered(lane, receiver, new AtomicLong()));
    }

    /// Passes an event to every receiver, on the receiver's own executor.
    void report(Consumer<Receiver> what) {
        for (var each : receivers.values()) EventLoops.deliver(each.lane(), () -> what.accept(each.receiver()));
    }

    /// Delivers a message to its channel's receiver. The message is valid only during the call, so a receiver on
    /// another thread gets a copy.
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

    /// Concatenates `head` and `body` into a new heap segment.
    static MemorySegment copyOf(MemorySegment head, MemorySegment body) {
        var copy = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + body.byteSize())]);
        MemorySegment.copy(head, 0, copy, 0, head.byteSize());
        MemorySegment.copy(body, 0, copy, head.byteSize(), body.byteSize());
        return copy;
    }
}
