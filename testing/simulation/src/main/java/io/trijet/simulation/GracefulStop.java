// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.environment.Lane;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.world.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A graceful shutdown of one process, with the steps and timeouts of the server: `POST /v1/drain` if clients are to
/// leave first, then SIGTERM.
///
/// Runs on a lane of that process, as the server's threads do: it pauses with the process, and its remaining
/// steps are dropped if the process dies.
final class GracefulStop {
    /// The timeout of the HTTP drain request, after which the caller sends SIGTERM anyway.
    private static final long HTTP_TIMEOUT_NANOS = 30 * RunPlan.SECOND;
    /// Time from SIGTERM until the node must have drained.
    private static final long DRAIN_NANOS = 4 * RunPlan.SECOND;
    /// Time for the process to close its lanes.
    private static final long CLOSE_NANOS = 3 * RunPlan.SECOND;
    /// The grace period for clients and nodes that have not yet noticed the shutdown.
    private static final long STOP_NOTICE_NANOS = 100 * RunPlan.MILLI;

    private final SimulatedMember member;
    private final SimulatedNode machine;
    private final BrokerNode broker;
    private final Listener listener;
    private final Lane lane;
    private boolean isTerminating;
    private boolean isClosing;
    private boolean isRejected;

    /// Receives notifications about the progress of the shutdown.
    interface Listener {
        /// Called if no other node could take over this node's shards. The node keeps running.
        void rejected();

        /// Called when clients have had time to leave and the node no longer leads any shard.
        void steppedDown();

        /// Returns how long the operator takes from the end of a drain until SIGTERM.
        default long stopDelayNanos() {
            return 0;
        }

        /// Called when the process has exited. `isDone` is false if it timed out before it was drained and
        /// closed.
        void left(boolean isDone);
    }

    GracefulStop(SimulatedMember member, BrokerNode broker, Listener listener) {
        this.member = member;
        this.broker = broker;
        this.listener = listener;
        machine = member.machine();
        lane = machine.lane("leaving");
    }

    /// Returns true unless the shutdown request was rejected.
    boolean isInProgress() {
        return !isRejected;
    }

    /// Returns true once the node no longer accepts new clients.
    boolean isTerminating() {
        return isTerminating;
    }

    /// Starts a shutdown that first gives clients up to `linger` to move to other nodes.
    void stepDown(Duration linger) {
        lane.post(() -> broker.stepDown(linger, isSteppedDown -> lane.post(() -> steppedDown(isSteppedDown))));
    }

    private void steppedDown(boolean isSteppedDown) {
        // The process may have received SIGTERM in the meantime.
        if (isTerminating) return;
        if (!isSteppedDown) {
            isRejected = true;
            listener.rejected();
            return;
        }
        listener.steppedDown();
        broker.drain(() -> lane.post(this::drained));
        lane.at(machine.clock().nanos() + HTTP_TIMEOUT_NANOS, this::terminate);
    }

    private void drained() {
        long delayNanos = listener.stopDelayNanos();
        if (delayNanos == 0) terminate();
        else lane.at(machine.clock().nanos() + delayNanos, this::terminate);
    }

    /// Starts the shutdown as SIGTERM does.
    void leave() {
        lane.post(this::terminate);
    }

    private void terminate() {
        if (isTerminating) return;
        isTerminating = true;
        long now = machine.clock().nanos();
        broker.drain(() -> lane.post(() -> waitForClients(true)));
        lane.at(now + DRAIN_NANOS, () -> waitForClients(false));
    }

    private void waitForClients(boolean isDrained) {
        if (isClosing) return;
        isClosing = true;
        long notice = broker.needsStopNotice(member.hasClients()) ? STOP_NOTICE_NANOS : 0;
        lane.at(machine.clock().nanos() + notice, () -> close(isDrained));
    }

    /// Closes the broker, and exits once each lane that has files has run its remaining tasks.
    private void close(boolean isDrained) {
        lane.at(machine.clock().nanos() + CLOSE_NANOS, () -> end(false));
        member.announceStop();
        machine.hangUp();
        broker.close();
        var lanes = new ArrayList<>(broker.config().shards());
        lanes.add(FailureDetector.CHANNEL);
        var open = new AtomicInteger(lanes.size());
        for (var name : lanes)
            member.lane(name).post(() -> {
                if (open.decrementAndGet() == 0) lane.post(() -> closed(isDrained));
            });
    }

    /// Checks that the shards have released their files.
    private void closed(boolean isDrained) {
        var open = machine.disk().openPaths();
        if (!open.isEmpty()) throw new AssertionError("the closed shards have left these files open: " + open);
        end(isDrained);
    }

    private void end(boolean isDone) {
        machine.kill();
        listener.left(isDone);
    }
}
