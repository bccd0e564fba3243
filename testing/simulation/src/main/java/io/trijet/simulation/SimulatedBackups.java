// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.backup.BackupManifest;
import io.trijet.broker.backup.BackupProgress;
import io.trijet.broker.backup.BackupRejectedException;
import io.trijet.broker.backup.BackupRun;
import io.trijet.broker.backup.FailoverSource;
import io.trijet.broker.backup.Restore;
import io.trijet.environment.Disk;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.simulation.checker.Violation;
import io.trijet.storage.DataDirectory;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// An operator who repeatedly backs up the cluster during its faults, over slow or breaking links, on a machine that
/// crashes or whose disk is full. At the end one directory is restored in the state that the last run left it in.
///
/// The restored cluster must have every message that was acknowledged before its backup began, and serve every message
/// that it acknowledges itself, even after its own retention has deleted the restored log.
final class SimulatedBackups {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long LAST_BACKUP_NANOS = 120 * RunPlan.SECOND;
    private static final int MAX_DISK_CALLS = 300;
    private static final int MAX_REQUESTS = 30;

    /// The duration of the load on a restored cluster. It exceeds any short retention.
    private static final long RESTORED_LOAD_NANOS = 6 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final World world;
    private final Consumer<Violation> violated;
    private final RandomGenerator chance;
    private final boolean isPlanned;

    /// The backup machines, each with one backup directory. The last one receives the next backup.
    private final List<SimulatedNode> machines = new ArrayList<>();

    /// The start times of the backups whose log end no leader confirmed.
    private final Set<Instant> unconfirmed = new HashSet<>();

    private int directoryCount;
    private String lastFailure = "";

    SimulatedBackups(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
        world = cluster.world();
        chance = world.random("backup operator");
        isPlanned = cluster.plan().faults().contains(Fault.BACKUP);
        addDirectory();
    }

    private void addDirectory() {
        var machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("backup" + directoryCount++));
        machine.tuning(cluster.sizes().tuning(machine.id()));
        machines.add(machine);
    }

    /// Advances time to about `endNanos`, taking backups if the plan includes them.
    void runUntil(long endNanos) {
        while (isPlanned && world.nanos() < endNanos) {
            world.runUntil(Math.min(endNanos, world.nanos() + chance.nextLong(RunPlan.SECOND << chance.nextInt(3))));
            var machine = machines.getLast();
            int trouble = chance.nextInt(8);
            if (trouble < 2) SimulatedCommand.scheduleCrash(machine, MAX_DISK_CALLS, chance);
            if (trouble == 2) machine.disk().limitFreeSpace(chance.nextLong(2 << 20));
            backUp(new Links(endNanos, trouble == 3 ? chance.nextInt(MAX_REQUESTS) : Integer.MAX_VALUE, true));
            machine.disk().restoreFreeSpace();
        }
        world.runUntil(endNanos);
    }

    /// Checks that a backup succeeds after the faults are repaired. In half of the seeds, an earlier complete
    /// backup suffices.
    void finish() {
        if (!isPlanned) return;
        if (cluster.archive().isPresent() && chance.nextBoolean()) backUpSlowly();
        if (chance.nextBoolean() && !complete().isEmpty()) return;
        long endNanos = world.nanos() + LAST_BACKUP_NANOS;
        while (!backUp(new Links(endNanos, Integer.MAX_VALUE, false))) {
            world.runFor(RunPlan.SECOND);
            // Follow the command's advice: a promotion has discarded records that the directory contains.
            if (lastFailure.contains("back up to an empty directory")
                    && cluster.plan().mode() != ReplicationMode.RAFT) addDirectory();
            if (world.nanos() >= endNanos)
                throw new LivenessChecks.Unmet("a backup succeeds after healing", lastFailure);
        }
    }

    /// Takes one backup of a healthy cluster, whatever the plan says.
    void backUpWithoutFaults() {
        if (!backUp(new Links(world.nanos() + LAST_BACKUP_NANOS, Integer.MAX_VALUE, false)))
            throw new LivenessChecks.Unmet("a healthy cluster is backed up", lastFailure);
    }

    /// Takes a slow initial backup, as if there were many kept files, so that the cluster archives and deletes
    /// files during the copy. If it completes, it is the backup that gets restored.
    private void backUpSlowly() {
        addDirectory();
        var links = new Links(world.nanos() + LAST_BACKUP_NANOS, Integer.MAX_VALUE, false);
        links.keptStallNanos = RESTORED_LOAD_NANOS;
        if (backUp(links)) machines.subList(0, machines.size() - 1).clear();
        addDirectory();
    }

    private boolean backUp(Links links) {
        var machine = machines.getLast();
        var nodes = new ArrayList<BackupLink>();
        for (var member : cluster.members())
            nodes.add(chance.nextInt(nodes.size() + 1), new BackupLink(member, world, links));
        var waitPolicy =
                new FailoverSource.WaitPolicy(TIMEOUT, machine.clock(), time -> links.pause(time.toNanos()), _ -> {});
        var source = new FailoverSource(nodes, waitPolicy, true);
        boolean isComplete = false;
        try {
            isComplete = SimulatedCommand.run(
                            world,
                            machine,
                            (_, thread) ->
                                    new BackupRun(source, machine.disk(), thread, BackupProgress.NONE).run(links.began))
                    .isPresent();
        } catch (BackupRejectedException e) {
            rejected(e.getMessage()
                    + (e.getCause() == null ? "" : " (" + e.getCause().getMessage() + ")"));
        } catch (IOException e) {
            lastFailure = String.valueOf(e.getMessage());
        }
        cluster.situations().met(isComplete ? Situation.BACKUP_COMPLETED : Situation.BACKUP_INTERRUPTED);
        return isComplete;
    }

    /// Handles a rejected backup by switching to a new directory. Only retention or lost acknowledged records
    /// justify a rejection; a crash does not.
    private void rejected(String why) {
        boolean isExpected = (why.contains("retention has deleted")
                        && cluster.plan().keeping().isShort())
                || (why.contains("in a promotion")
                        && (cluster.plan().mode() != ReplicationMode.RAFT
                                || cluster.plan().faults().contains(Fault.LOST_MAJORITY)))
                || (why.contains("retention has deleted")
                        && cluster.plan().faults().contains(Fault.DISK_FULL));
        if (!isExpected) violated.accept(new Violation("a backup is continued", why));
        cluster.situations().met(Situation.BACKUP_REJECTED);
        lastFailure = "";
        addDirectory();
    }

    private List<SimulatedNode> complete() {
        return machines.stream()
                .filter(machine -> manifest(machine).isPresent())
                .toList();
    }

    private static Optional<BackupManifest> manifest(SimulatedNode machine) {
        machine.disk().revive();
        return SimulatedCluster.orFail(() -> BackupManifest.read(machine.disk()));
    }

    /// Restores a random complete backup and checks the new cluster against `history`, the client history of the
    /// original. `isBinding` is false if the original may have lost acknowledged messages or had two leaders.
    void restore(ClientHistory history, boolean isBinding) throws IOException {
        if (!isPlanned) return;
        var directories = complete();
        var directory = directories.get(chance.nextInt(directories.size()));
        var manifest = manifest(directory).orElseThrow();
        var began = Instant.parse(manifest.takenAt());
        long beganNanos = Duration.between(Instant.EPOCH, began).toNanos();
        var owed = history.acknowledged()
                .filter(send ->
                        isBinding && !unconfirmed.contains(began) && send.span().endedNanos() < beganNanos)
                .toList();

        var restored = new OtherCluster(restoreAll(directory.disk(), manifest), "restored", violated);
        restored.start();
        restored.check(owed);
        restored.startLoad();
        world.runFor(cluster.plan().keeping().isShort() ? RESTORED_LOAD_NANOS : 0);
        restored.stopLoad();
        restored.check(owed);
        restored.stop();
        cluster.situations().met(Situation.RESTORED);
        if (manifest.shards().stream()
                .anyMatch(shard -> !shard.kept().orElseThrow().isEmpty()))
            cluster.situations().met(Situation.RESTORED_WITH_KEPT);
    }

    private SimulatedCluster restoreAll(Disk backup, BackupManifest manifest) throws IOException {
        var plan = cluster.plan();
        int nodes = plan.mode() != ReplicationMode.SINGLE && chance.nextInt(4) == 0 ? 3 : plan.fewestNodes();
        var restored = cluster.another(
                'r',
                "restored-" + world.seed(),
                plan.withoutFaults(nodes, manifest.shards().size()));
        restoreInto(restored, backup);
        return restored;
    }

    /// Formats the cluster's nodes from the last directory that has a complete backup.
    void restoreInto(SimulatedCluster restored) throws IOException {
        restoreInto(restored, complete().getLast().disk());
    }

    private void restoreInto(SimulatedCluster restored, Disk backup) throws IOException {
        var directoryIds = new ArrayList<String>();
        for (var member : restored.members()) directoryIds.add(restoreOne(backup, member));
        restored.form(directoryIds);
    }

    /// Restores one member, retrying if interrupted, and returns its new directory id.
    private String restoreOne(Disk backup, SimulatedMember member) throws IOException {
        var machine = member.machine();
        while (true) {
            if (chance.nextInt(3) == 0) SimulatedCommand.scheduleCrash(machine, MAX_DISK_CALLS, chance);
            try {
                var directoryId = SimulatedCommand.run(world, machine, (environment, thread) -> {
                    DataDirectory.forget(machine.disk());
                    var contents = new Restore(backup, member.config(), machine.disk(), thread, BackupProgress.NONE);
                    return BrokerNode.format(member.config(), environment, contents);
                });
                machine.disk().revive();
                if (directoryId.isPresent()) return directoryId.get();
            } catch (BackupRejectedException e) {
                throw new IOException("the backup does not fit", e);
            }
            cluster.situations().met(Situation.RESTORE_INTERRUPTED);
        }
    }

    /// The network links of one backup run, which break at `endNanos` or after a given number of requests.
    private final class Links implements BackupLink.Conditions {
        final Instant began = Instant.EPOCH.plusNanos(world.nanos());
        private final long endNanos;
        private final long delayNanos;

        /// The maximum delay of a request for kept files. It simulates many GiB of them, so that retention and
        /// archiving proceed during the copy.
        private final long keptDelayNanos;

        private int requestsLeft;

        /// The additional delay of the first request for a kept file.
        long keptStallNanos;

        Links(long endNanos, int requests, boolean maybeSlow) {
            this.endNanos = endNanos;
            requestsLeft = requests;
            delayNanos = RunPlan.MILLI << (maybeSlow ? chance.nextInt(7) : 0);
            keptDelayNanos = delayNanos << (maybeSlow ? chance.nextInt(7) : 0);
        }

        @Override
        public void simulateTransit(boolean isForKept) throws IOException {
            pause(chance.nextLong(isForKept ? keptDelayNanos : delayNanos));
            if (isForKept) {
                pause(keptStallNanos);
                keptStallNanos = 0;
            }
            if (--requestsLeft < 0) throw new IOException("the link is broken");
        }

        void pause(long nanos) throws IOException {
            if (world.nanos() >= endNanos) throw new IOException("the link is broken");
            world.runUntil(Math.min(endNanos, world.nanos() + nanos));
        }

        @Override
        public void unconfirmed() {
            unconfirmed.add(began);
        }
    }
}
