// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Injects the planned faults until it is stopped, and then repairs everything. Coordinates the kinds of faults that
/// depend on each other.
final class FaultInjector {
    private final SimulatedCluster cluster;
    private final SimulatedOperator operator;
    private final List<NodeId> clients;
    private boolean isStopped;
    private boolean hasCutPower;
    private boolean hasBrokenDisk;
    private boolean isCopyKept;
    private BooleanSupplier isRollbackOver = () -> true;
    private Predicate<SimulatedMember> isStateless = _ -> false;
    private int corruptedMember = -1;

    FaultInjector(SimulatedCluster cluster, SimulatedOperator operator, List<NodeId> clients) {
        this.cluster = cluster;
        this.operator = operator;
        this.clients = List.copyOf(clients);
    }

    void start() {
        for (var fault : cluster.plan().faults()) new FaultSchedule(fault, this, cluster).start();
        if (cluster.plan().faults().contains(Fault.AIMED)) new AimedFaults(this, cluster).start();
    }

    SimulatedOperator operator() {
        return operator;
    }

    List<NodeId> clients() {
        return clients;
    }

    boolean isStopped() {
        return isStopped;
    }

    void powerWasCut() {
        hasCutPower = true;
    }

    boolean hasCutPower() {
        return hasCutPower;
    }

    void diskWasBroken() {
        hasBrokenDisk = true;
    }

    boolean hasBrokenDisk() {
        return hasBrokenDisk;
    }

    /// Reserves the right to copy a disk for a later rollback. Returns false if a copy already exists, because only
    /// one member at a time is rolled back.
    boolean tryReserveRollback() {
        if (isCopyKept) return false;
        isCopyKept = true;
        return true;
    }

    void releaseRollback() {
        isCopyKept = false;
    }

    void rolledBack(BooleanSupplier hasCaughtUp) {
        isRollbackOver = hasCaughtUp;
    }

    /// Returns true while a member that was rolled back lacks data, even if the cluster looks healthy.
    boolean isAnyRolledBack() {
        return !isRollbackOver.getAsBoolean();
    }

    /// Records that the member has lost its checkpoints. It cannot vote until `hasState`, but looks healthy.
    void lostState(SimulatedMember member, BooleanSupplier hasState) {
        isStateless = other -> other == member && !hasState.getAsBoolean();
    }

    /// Returns true while a member other than this one waits for its state.
    boolean isAnotherStateless(SimulatedMember member) {
        return cluster.members().stream().anyMatch(other -> other != member && isStateless.test(other));
    }

    /// Returns true if the given member's disk may be corrupted. At most one machine's disk is, since the others
    /// hold the intact replicas.
    boolean mayCorrupt(int number) {
        return corruptedMember < 0 || corruptedMember == number;
    }

    void markCorrupted(int number) {
        corruptedMember = number;
        cluster.members().get(number).expectedExits().logIsDamaged();
    }

    Optional<SimulatedMember> corruptedMember() {
        return isAnyCorrupted() ? Optional.of(cluster.members().get(corruptedMember)) : Optional.empty();
    }

    boolean isAnyCorrupted() {
        return corruptedMember >= 0;
    }

    /// Stops all faults and repairs everything.
    void repair() {
        isStopped = true;
        cluster.network().healAll();
        cluster.archive().ifPresent(archive -> archive.startOutage(0));
        for (var member : cluster.members()) {
            member.machine().disk().faults().clear();
            member.machine().disk().restoreFreeSpace();
            SlowMachines.restoreWork(member, cluster);
            member.machine().resume();
            member.release();
            member.start();
        }
    }
}
