// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// A simulated process's `Network`. It does nothing once the process is dead.
final class NetworkEndpoint implements Network {
    private static final byte POISON = (byte) 0xDB;

    private final SimulatedNetwork network;
    private final NodeId self;
    private final Map<String, Channel> channels = new TreeMap<>();
    private final TreeSet<NodeId> connected = new TreeSet<>();
    private final List<Runnable> heldWhilePaused = new ArrayList<>();
    // The outgoing links by peer name, cached to avoid lookups in the network's sorted map.
    private final Map<String, Link> links = new HashMap<>();
    private boolean isPaused;
    private long endedNanos = Long.MAX_VALUE;

    private record Channel(Lane lane, Receiver receiver) {}

    NetworkEndpoint(SimulatedNetwork network, NodeId self) {
        this.network = network;
        this.self = self;
    }

    NodeId self() {
        return self;
    }

    @Override
    public void send(NodeId to, String channel, MemorySegment head, MemorySegment body) {
        if (isAlive()) network.send(this, to, channel, head, body);
    }

    @Override
    public void onReceive(String channel, Lane lane, Receiver receiver) {
        if (channels.put(channel, new Channel(lane, receiver)) != null)
            throw new IllegalStateException("channel " + channel + " of " + self + " already has a receiver");
        for (var member : connected) lane.post(() -> receiver.connected(member));
    }

    @Override
    public long queuedBytes(NodeId to) {
        return linkTo(to).queuedBytes();
    }

    Link linkTo(NodeId to) {
        var link = links.get(to.name());
        if (link != null) return link;
        link = network.link(self, to);
        links.put(to.name(), link);
        return link;
    }

    /// Signals a reconnect to the member. All simulated machines are already connected, but receivers that did not
    /// know the member need a new notification.
    @Override
    public void admit(NodeId member, Address address) {
        if (!isConnected(member)) return;
        lost(member);
        connected(member);
    }

    @Override
    public void dismiss(NodeId member) {}

    boolean isAlive() {
        return endedNanos == Long.MAX_VALUE;
    }

    /// Returns whether the process was alive at that time. A message that a task sends after its process's death
    /// counts as never sent.
    boolean wasAliveAt(long nanos) {
        return nanos <= endedNanos;
    }

    void end(long nanos) {
        endedNanos = nanos;
        // Held messages no longer have a receiver, but must still leave the senders' queues.
        resume();
    }

    boolean isConnected(NodeId member) {
        return connected.contains(member);
    }

    void deliver(NodeId from, String channel, byte[] bytes) {
        var target = channels.get(channel);
        if (target == null || !isAlive()) return;
        target.lane.post(() -> {
            target.receiver.received(from, MemorySegment.ofArray(bytes).asReadOnly());
            // Overwritten, so that tests catch code that keeps the segment.
            Arrays.fill(bytes, POISON);
        });
    }

    void connected(NodeId member) {
        if (!isAlive() || !connected.add(member)) return;
        for (var channel : channels.values()) channel.lane.post(() -> channel.receiver.connected(member));
    }

    void lost(NodeId member) {
        if (!isAlive() || !connected.remove(member)) return;
        for (var channel : channels.values()) channel.lane.post(() -> channel.receiver.lost(member));
    }

    /// Runs `arrival` now or, if the process is paused, when it continues: until then the message waits in the
    /// socket.
    void arrive(Runnable arrival) {
        if (isPaused) heldWhilePaused.add(arrival);
        else arrival.run();
    }

    boolean isPaused() {
        return isPaused;
    }

    /// Starts holding back incoming messages, unless the process has ended.
    void pause() {
        isPaused = isAlive();
    }

    void resume() {
        isPaused = false;
        var held = List.copyOf(heldWhilePaused);
        heldWhilePaused.clear();
        held.forEach(Runnable::run);
    }

    static byte[] copy(MemorySegment head, MemorySegment body) {
        var bytes = new byte[Math.toIntExact(head.byteSize() + body.byteSize())];
        MemorySegment.copy(head, ValueLayout.JAVA_BYTE, 0, bytes, 0, (int) head.byteSize());
        if (body.byteSize() > 0)
            MemorySegment.copy(body, ValueLayout.JAVA_BYTE, 0, bytes, (int) head.byteSize(), (int) body.byteSize());
        return bytes;
    }
}
