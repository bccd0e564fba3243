// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.dispatch.overload.ClientWindow;
import io.trijet.dispatch.overload.InFlightLimit;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.world.SimulatedConnection;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;

/// The node's end of a remoting connection with the backpressure of the real transport: requests wait while the
/// connection's window is closed, and the broker can see that backlog.
final class WindowedConnection implements Connection, SendBacklog.Source {
    /// The underlying connection, on which the client sends.
    final SimulatedConnection socket;

    private final SimulatedMember member;
    private final Lane lane;
    private final ClientWindow window;
    private final SendBacklog backlog = new SendBacklog();
    private final FrameStream incoming = new FrameStream();
    private final ArrayDeque<Frame> unread = new ArrayDeque<>();
    private boolean isPaused;

    WindowedConnection(
            SimulatedCluster cluster, NodeId from, SimulatedMember member, SimulatedConnection.Client client) {
        this.member = member;
        lane = member.lane();
        var environment = member.machine().environment();
        window = new InFlightLimit(environment.clock(), environment.memory(), environment.tuning()).newWindow();
        var ends =
                new SimulatedConnection.Ends(cluster.world(), member.machine(), (_, bytes) -> received(bytes), client);
        socket = new SimulatedConnection(cluster.network(), from, new Address("10.3.0.1", 20_000), lane, ends);
        member.accepted(socket);
    }

    private void received(MemorySegment bytes) {
        try {
            incoming.add(bytes, unread::add);
        } catch (MalformedFrameException e) {
            throw new AssertionError("a malformed request", e);
        }
        if (!isPaused) read();
    }

    private void read() {
        while (!unread.isEmpty() && window.isOpen()) {
            if (socket.isClosedAtServer()) return;
            FrameStream.lend(unread.remove(), this, member.broker().orElseThrow(), 0);
        }
        isPaused = !unread.isEmpty();
        if (isPaused) {
            backlog.paused(member.machine().clock().nanos());
            window.whenOpen(() -> lane.post(this::read));
        } else {
            backlog.drained();
        }
    }

    /// Returns true if no request is queued or in progress.
    boolean isIdle() {
        return unread.isEmpty() && window.isEmpty();
    }

    @Override
    public SendBacklog backlog() {
        return backlog;
    }

    @Override
    public void requestBegan(long bytes) {
        window.began(bytes);
    }

    @Override
    public void requestEnded(long bytes) {
        window.ended(bytes);
    }

    @Override
    public Address remote() {
        return socket.remote();
    }

    @Override
    public void push(MemorySegment bytes) {
        socket.push(bytes);
    }

    @Override
    public long spareBytes() {
        return socket.spareBytes();
    }

    @Override
    public void close(String why) {
        socket.close(why);
    }

    @Override
    public void onClosed(Lane on, Runnable whenClosed) {
        socket.onClosed(on, whenClosed);
    }
}
