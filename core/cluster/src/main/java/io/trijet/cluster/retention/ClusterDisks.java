// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.DiskPressureRule.Pressure;
import io.trijet.environment.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/// The disks of this node and, as last reported, of the others. One instance per node; thread-safe.
public final class ClusterDisks {
    private final NodeConfig config;
    private final NodeReports reports;
    private final AtomicIntegerArray reclaimablePermille = new AtomicIntegerArray(NodeConfig.MAX_SHARDS);
    /// What pending delayed messages take, by shard: at least, and at most. The two differ while they are being
    /// counted.
    private final AtomicIntegerArray minDelayedPermille = new AtomicIntegerArray(NodeConfig.MAX_SHARDS);

    private final AtomicIntegerArray maxDelayedPermille = new AtomicIntegerArray(NodeConfig.MAX_SHARDS);
    private volatile int usedPermille;

    ClusterDisks(NodeConfig config, NodeReports reports) {
        this.config = config;
        this.reports = reports;
    }

    /// This share of the node's disk is used, and deleting the shard's log would free that share. Both are 0 to 1.
    public void measured(int shard, double used, double reclaimable) {
        reclaimablePermille.set(shard, (int) (reclaimable * 1000));
        usedPermille = (int) (used * 1000);
    }

    /// The shard's pending delayed messages take between these shares of the disk.
    public void measuredDelayed(int shard, double min, double max) {
        minDelayedPermille.set(shard, (int) (min * 1000));
        maxDelayedPermille.set(shard, (int) (max * 1000));
    }

    /// Why this disk takes no more delayed messages; empty if it does. Early deletion makes no room for them, so on a
    /// tight disk they get half of the space that is left before all sends are rejected.
    public Optional<String> delayedRejection() {
        var limits = config.settings().retention();
        if (usedPermille < 10 * limits.earlyPercent()) return Optional.empty();
        return delayedCause()
                .map(cause -> "the disk of node " + config.self() + " is " + usedPermille / 10 + " % full; " + cause);
    }

    /// How pending messages fill this disk, and what to do; empty if they take little of it.
    public Optional<String> delayedCause() {
        if (!exceedsDelayedBudget()) return Optional.empty();
        return Optional.of("pending delayed messages and retries take " + sum(minDelayedPermille) / 10
                + " % of it, and no message is deleted early for them:"
                + " free up space, enlarge the disk, or lower retention or retention-size");
    }

    /// Whether due messages are delivered although sends are rejected: pending messages have filled the disk, and their
    /// space can be reclaimed only after their delivery. They may use half of what sends leave free.
    public boolean mayDeliverOnFullDisk() {
        return exceedsDelayedBudget()
                && usedPermille < 5 * (100 + config.settings().retention().rejectPercent());
    }

    private boolean exceedsDelayedBudget() {
        var limits = config.settings().retention();
        return sum(minDelayedPermille) > 5 * (limits.rejectPercent() - limits.earlyPercent());
    }

    private int sum(AtomicIntegerArray permille) {
        return IntStream.range(0, config.shards().size()).map(permille::get).sum();
    }

    /// The disk as it would be without pending delayed messages, so that they cause no early deletion.
    DiskState own() {
        return new DiskState(
                Math.max(0, usedPermille - sum(maxDelayedPermille)),
                IntStream.range(0, config.shards().size())
                        .mapToObj(reclaimablePermille::get)
                        .toList());
    }

    /// Whether the shard, which this node leads, must delete its oldest segment early to go on storing messages.
    /// Without elections no other replica takes over from a leader whose disk is full, so only that disk counts.
    public boolean deletesEarly(int shard, Collection<NodeId> voters) {
        var needed = config.electsLeaders() ? voters : List.of(config.self());
        return DiskPressureRule.deletesEarly(
                needed.stream().map(node -> pressure(node, shard)).toList());
    }

    private Pressure pressure(NodeId node, int shard) {
        var limits = config.settings().retention();
        if (node.equals(config.self())) return DiskPressureRule.pressure(limits, own(), shard);
        if (reports.isSilent(node)) return Pressure.BEYOND_HELP;
        // An old report is no reason to delete: the deletions since then may have made room.
        return reports.fresh(node)
                .map(report -> DiskPressureRule.pressure(limits, report.disk(), shard))
                .orElse(Pressure.HAS_ROOM);
    }

    /// Says why retention does not relieve this node's disk; empty if the disk has room, or the logs fill it, or the
    /// node already rejects sends, which it reports as such.
    Optional<String> warning() {
        var limits = config.settings().retention();
        var disk = own();
        if (usedPermille >= 10 * limits.rejectPercent()) return Optional.empty();
        if (!DiskPressureRule.isTight(limits, disk) || !DiskPressureRule.isFilledByOtherData(limits, disk))
            return Optional.empty();
        return Optional.of("the disk is " + usedPermille / 10 + " % full, and " + disk.fixedPermille() / 10
                + " % of it is kept messages or other files,"
                + " so the log is not deleted early; sends are rejected from " + limits.rejectPercent()
                + " % on: free up space, or shorten the retention of topics");
    }
}
