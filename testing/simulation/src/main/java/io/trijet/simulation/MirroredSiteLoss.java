// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.backup.BackupProgress;
import io.trijet.broker.backup.BackupRejectedException;
import io.trijet.broker.backup.BackupRun;
import io.trijet.broker.backup.FailoverSource;
import io.trijet.broker.backup.Restore;
import io.trijet.environment.Disk;
import io.trijet.environment.NodeId;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;

/// The loss of all disks of a mirrored site. A new cluster takes its addresses: an empty one, or one that is restored
/// from a backup.
final class MirroredSiteLoss implements BackupLink.Conditions {
    private static final long DOWN_NANOS = 2 * RunPlan.SECOND;

    private final SimulatedCluster lost;
    private final World world;
    private Optional<Disk> backup = Optional.empty();

    MirroredSiteLoss(SimulatedCluster lost) {
        this.lost = lost;
        world = lost.world();
    }

    /// Takes a backup of the cluster, which must be free of faults.
    void backUp() throws IOException {
        var machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("backup"));
        var links = lost.members().stream()
                .map(member -> new BackupLink(member, world, this))
                .toList();
        var waitPolicy = new FailoverSource.WaitPolicy(
                Duration.ofMinutes(1), machine.clock(), time -> world.runFor(time.toNanos()), _ -> {});
        var source = new FailoverSource(links, waitPolicy, true);
        var began = Instant.EPOCH.plusNanos(world.nanos());
        run(machine, (_, thread) -> new BackupRun(source, machine.disk(), thread, BackupProgress.NONE).run(began));
        backup = Optional.of(machine.disk());
    }

    /// Kills the cluster, then starts and returns its replacement.
    SimulatedCluster replace() throws IOException {
        for (var member : lost.members()) {
            member.isAbsent(true);
            member.machine().kill();
        }
        world.runFor(DOWN_NANOS);
        var next = lost.another(
                'r',
                "successor",
                lost.plan().withoutFaults(lost.plan().nodes(), lost.plan().shards()));
        if (backup.isPresent()) restore(backup.get(), next);
        else next.format();
        next.start();
        lost.situations().met(backup.isPresent() ? Situation.MIRRORED_SITE_RESTORED : Situation.MIRRORED_SITE_REBUILT);
        return next;
    }

    private void restore(Disk from, SimulatedCluster next) throws IOException {
        var directoryIds = new ArrayList<String>();
        for (var member : next.members())
            directoryIds.add(run(
                    member.machine(),
                    (environment, thread) -> BrokerNode.format(
                            member.config(),
                            environment,
                            new Restore(from, member.config(), member.machine().disk(), thread, BackupProgress.NONE))));
        next.form(directoryIds);
    }

    private <T> T run(SimulatedNode machine, SimulatedCommand.Work<T> command) throws IOException {
        try {
            var result = SimulatedCommand.run(world, machine, command).orElseThrow();
            machine.disk().revive();
            return result;
        } catch (BackupRejectedException e) {
            throw new IOException("the backup is rejected", e);
        }
    }

    @Override
    public void simulateTransit(boolean isForKept) {
        world.runFor(5 * RunPlan.MILLI);
    }

    /// Does nothing, because no check depends on where the backup ends.
    @Override
    public void unconfirmed() {}
}
