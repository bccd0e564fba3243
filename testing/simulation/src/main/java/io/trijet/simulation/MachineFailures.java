// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.SimulatedNode;
import java.time.Duration;
import java.util.List;

/// Processes that crash, stop, pause or starve, and machines that lose power. Each comes back after a while.
final class MachineFailures extends FaultSource {
    private static final long WATCHDOG_NANOS = 1_000 * RunPlan.MILLI;

    private final boolean restartsFast;

    MachineFailures(FaultSource kind) {
        this(kind, kind.cluster.plan().intensity().restartsFast());
    }

    private MachineFailures(FaultSource kind, boolean restartsFast) {
        super(kind);
        this.restartsFast = restartsFast;
    }

    /// Returns a source whose processes restart within milliseconds, and so resume what was interrupted.
    static MachineFailures withShortOutages(FaultSource kind) {
        return new MachineFailures(kind, true);
    }

    void kill(SimulatedMember member) {
        end(member, SimulatedNode::kill, Situation.KILLED);
    }

    private interface Death {
        void of(SimulatedNode machine);
    }

    private void end(SimulatedMember member, Death death, Situation situation) {
        if (!member.machine().isUp()) return;
        met(situation);
        if (member.isLeaving()) met(Situation.KILLED_WHILE_LEAVING);
        death.of(member.machine());
        keepDown(member);
    }

    /// Shuts the member down gracefully, half of the time after a grace period for clients to leave. Sometimes the
    /// operator kills the process during the shutdown.
    void leave(SimulatedMember member) {
        long linger = chance.nextBoolean() ? (50 * RunPlan.MILLI) << (2 * chance.nextInt(4)) : 0;
        long killAfterNanos = chance.nextLong(linger + 300 * RunPlan.MILLI);
        boolean isKilled = chance.nextInt(4) == 0;
        member.leave(Duration.ofNanos(linger), new StopListener(member));
        int process = member.machine().processes();
        if (isKilled)
            world.after(killAfterNanos, () -> {
                boolean isSame = member.isLeaving() && member.machine().processes() == process;
                if (!isOver() && isSame) kill(member);
            });
    }

    /// Listener for a process that was asked to stop.
    private final class StopListener implements GracefulStop.Listener {
        private final SimulatedMember member;

        StopListener(SimulatedMember member) {
            this.member = member;
        }

        @Override
        public void rejected() {
            met(Situation.RETIRE_REFUSED);
        }

        @Override
        public void steppedDown() {
            met(Situation.RETIRED);
        }

        /// Schedules the restart. After a clean shutdown it may also cut the power, since all data must be on
        /// disk by then.
        @Override
        public void left(boolean isDone) {
            met(Situation.LEFT);
            if (isDone && chance.nextBoolean()) {
                met(Situation.SWITCHED_OFF);
                member.machine().cutPower();
            }
            if (isOver()) cluster.restartAfter(member, WATCHDOG_NANOS);
            else keepDown(member);
        }
    }

    void keepDown(SimulatedMember member) {
        keepDown(member, downNanos());
    }

    /// Keeps the member down for the given time, then restarts it. If such periods overlap, the latest end applies.
    private void keepDown(SimulatedMember member, long nanos) {
        member.holdDownUntil(world.nanos() + nanos);
        world.after(nanos, () -> {
            if (!isOver() && member.isReleased()) member.start();
        });
    }

    private long downNanos() {
        if (restartsFast) return 200_000 + chance.nextLong(8 * RunPlan.MILLI);
        // Long outages are more frequent with short retention, so that the log may be deleted meanwhile.
        int seldom = cluster.plan().keeping().isShort() ? 2 : 3;
        return chance.nextInt(seldom) == 0
                ? 3_000 * RunPlan.MILLI + chance.nextLong(7_000 * RunPlan.MILLI)
                : WATCHDOG_NANOS;
    }

    /// Cuts the power of the given machines. Half of the time it first stalls their fsyncs (sparing one machine if
    /// there are several), so that prematurely acknowledged data is lost.
    void cutPowerOf(List<SimulatedMember> struck) {
        if (chance.nextBoolean()) {
            struck.forEach(this::cutPower);
            return;
        }
        long moment = world.nanos() + 20 * RunPlan.MILLI + chance.nextLong(400 * RunPlan.MILLI);
        int spared = struck.size() == 1 ? -1 : chance.nextInt(struck.size());
        for (int i = 0; i < struck.size(); i++)
            if (i != spared) struck.get(i).machine().disk().faults().stallUntil(moment + 5 * RunPlan.MILLI);
        world.at(moment, () -> {
            if (isOver()) return;
            struck.forEach(this::cutPower);
            // Keep the spared machine down, to expose acknowledged data that only its disk has.
            if (spared >= 0 && chance.nextBoolean()) keepDown(struck.get(spared), 3 * RunPlan.SECOND);
        });
    }

    void cutPower(SimulatedMember member) {
        var disk = member.machine().disk();
        long sectors = disk.lostSectors();
        long names = disk.lostNames();
        injector.powerWasCut();
        end(member, SimulatedNode::cutPower, Situation.POWER_CUT);
        cluster.situations().met(Situation.SECTORS_LOST, disk.lostSectors() - sectors);
        cluster.situations().met(Situation.NAMES_LOST, disk.lostNames() - names);
    }

    void crashInCall(SimulatedMember member) {
        boolean isPower = chance.nextBoolean();
        crashInCall(member, chance.nextInt(60), isPower);
    }

    /// Ends the process in one of its next changes to the disk, of which 0 is the first.
    void crashInCall(SimulatedMember member, int call) {
        crashInCall(member, call, chance.nextInt(8) == 0);
    }

    /// Cuts the power soon after the current deletion. Of the names that were not fsynced, only deletions survive.
    void cutPowerAfterDeletion(SimulatedMember member) {
        member.machine().disk().faults().keepOnlyDeletions();
        crashInCall(member, 1 + chance.nextInt(3), true);
    }

    private void crashInCall(SimulatedMember member, int call, boolean isPower) {
        member.machine().disk().faults().crashAtCall(call, () -> {
            met(Situation.CRASHED_IN_CALL);
            if (!isPower) member.crashesInCall();
            if (isPower) cutPower(member);
            else kill(member);
        });
    }

    void pause(SimulatedMember member) {
        if (!member.isServing()) return;
        met(Situation.PAUSED);
        member.machine().pause();
        world.after(upTo(5_000), member.machine()::resume);
    }

    /// Simulates a busy machine or a CPU quota: this process, or every process, alternately runs for some
    /// milliseconds and pauses for up to two seconds.
    void starve(SimulatedMember member) {
        met(Situation.STARVED);
        long longestWait = upTo(2_000);
        long over = world.nanos() + 2 * RunPlan.SECOND + chance.nextLong(18 * RunPlan.SECOND);
        for (var starved : chance.nextBoolean() ? cluster.members() : List.of(member))
            takeTurns(starved, longestWait, over);
    }

    private void takeTurns(SimulatedMember member, long longestWait, long over) {
        if (isOver() || world.nanos() >= over) return;
        member.machine().pause();
        world.after(1 + chance.nextLong(longestWait), () -> {
            member.machine().resume();
            world.after(
                    RunPlan.MILLI + chance.nextLong(50 * RunPlan.MILLI), () -> takeTurns(member, longestWait, over));
        });
    }

    /// Stalls one event loop for seconds, or random loops for milliseconds each, which reorders the tasks that they
    /// pass to each other.
    void stallLoops(SimulatedMember member) {
        met(Situation.LOOP_STALLED);
        if (chance.nextBoolean()) member.machine().stallLoop(chance.nextInt(), world.nanos() + upTo(5_000));
        else stallInTurn(member, world.nanos() + upTo(10_000));
    }

    private void stallInTurn(SimulatedMember member, long over) {
        if (isOver() || world.nanos() >= over) return;
        long nanos = 1 + chance.nextLong(50 * RunPlan.MILLI);
        member.machine().stallLoop(chance.nextInt(), world.nanos() + nanos);
        world.after(nanos, () -> stallInTurn(member, over));
    }

    /// Restarts the member with the configuration of a smaller cluster, which it must reject. Skips wiped members,
    /// whose disk does not record the cluster's size.
    void startWithOldConfig(SimulatedMember member) {
        if (!member.machine().isUp() || member.wasWiped()) return;
        kill(member);
        boolean isSmaller = chance.nextBoolean() && cluster.plan().nodes() > 1;
        var outdated = new OutdatedConfig(member);
        var old = isSmaller ? outdated.withoutOneMember() : outdated.withoutOneShard();
        if (outdated.isRejected(old)) met(Situation.OLD_CONFIG_REFUSED);
    }
}
