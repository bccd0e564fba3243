// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.config.NodeConfig;
import io.trijet.world.LinkQuality;
import io.trijet.world.World;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Plan of a run, drawn from its seed in advance: the cluster, the load, and the kinds of faults.
///
/// Each kind of fault is off in a third of the seeds. With `mayLoseData` the operator may promote with
/// `--accept-data-loss`.
record RunPlan(
        ReplicationMode mode,
        FlushMode flush,
        int nodes,
        int shards,
        long segmentBytes,
        int queues,
        int producers,
        int consumers,
        int maxBodyBytes,
        long pauseNanos,
        long faultNanos,
        long meanCalmNanos,
        boolean mayLoseData,
        boolean restartsFast,
        boolean hasTransactions,
        RetentionPlan keeping,
        LinkQuality members,
        LinkQuality clients,
        Set<Fault> faults) {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /// With short retention there is enough load to delete what an absent member needs.
    private static final long MIN_SHORT_SEGMENT = 16 * 1024;

    private static final long MAX_SHORT_PAUSE = 8 * MILLI;
    private static final int MIN_SHORT_BODY = 512;

    private static final long LIGHT_PAUSE = 30 * MILLI;
    private static final int LIGHT_BODY = 2048;
    private static final Set<Fault> COSTLY = Set.of(
            Fault.BACKUP,
            Fault.SECOND_CLUSTER,
            Fault.CHANGE_VOTERS,
            Fault.ADD_SHARD,
            Fault.VERSION_5,
            Fault.EDIT_SETTINGS,
            Fault.UPGRADE);

    RunPlan {
        faults = Collections.unmodifiableSet(faults.isEmpty() ? EnumSet.noneOf(Fault.class) : EnumSet.copyOf(faults));
    }

    /// The minimum number of voters while the voters change: three, if one of them may lose its replica or have a
    /// wrong clock. Before the first change, that many of the first nodes vote.
    int minVoters() {
        boolean isOneEnough =
                !faults.contains(Fault.WRONG_CLOCK) && faults.stream().noneMatch(Fault::takesOnlyCopy);
        return isOneEnough ? 1 : 3;
    }

    /// With how many members the cluster is formed.
    int initialMembers() {
        return faults.contains(Fault.CHANGE_VOTERS) ? minVoters() : nodes;
    }

    /// How many shards the cluster is formed with.
    int initialShards() {
        return faults.contains(Fault.ADD_SHARD) ? shards - 1 : shards;
    }

    /// The plan of another cluster of the run, which has the same settings and no faults.
    RunPlan calm(int itsNodes, int itsShards) {
        return new RunPlan(
                mode,
                flush,
                itsNodes,
                itsShards,
                segmentBytes,
                queues,
                1,
                0,
                maxBodyBytes,
                pauseNanos,
                0,
                meanCalmNanos,
                false,
                false,
                false,
                keeping,
                LinkQuality.PERFECT,
                LinkQuality.PERFECT,
                Set.of());
    }

    /// The fewest nodes that a cluster in this mode can have.
    int fewestNodes() {
        return mode == ReplicationMode.SYNC ? 2 : 1;
    }

    /// Draws everything first and then applies the overrides.
    static RunPlan draw(World world, RunOptions choice) {
        var chance = world.random("plan");
        var modes = List.of(ReplicationMode.SINGLE, ReplicationMode.ASYNC, ReplicationMode.SYNC, ReplicationMode.RAFT);
        var drawn = modes.get(chance.nextInt(modes.size()));
        // Half of the seeds have the default mode: growth, zones and version 5 clients run only there.
        if (world.random("default mode").nextInt(3) == 0) drawn = ReplicationMode.RAFT;
        var chosen = choice.mode().orElse(drawn);
        int usualNodes = nodes(chosen, chance);
        boolean mayNotFsync = choice.with().stream().allMatch(fault -> fault.fits(chosen, FlushMode.ASYNC));
        var flush = chance.nextInt(6) == 0 && mayNotFsync ? FlushMode.ASYNC : FlushMode.SYNC;
        var keeping = world.random("keeping");
        // A second cluster meets the first one in the archive.
        boolean needsArchive = choice.with().contains(Fault.SECOND_CLUSTER);
        boolean isShort =
                keeping.nextInt(3) > 0 || needsArchive || choice.with().stream().anyMatch(Fault::variesRetention);
        var faults = faults(world, chosen, flush, isShort, choice);
        boolean isSmall = usualNodes < 5 && !faults.contains(Fault.CHANGE_VOTERS);
        int nodes = choice.nodes().orElseGet(() -> isSmall ? usualNodes : largerCluster(world));
        if (nodes > NodeConfig.MAX_FORMED) grow(faults);
        int size = chance.nextInt(3);
        long segmentBytes = isShort ? MIN_SHORT_SEGMENT << (size % 2) : (2 * MIN_SHORT_SEGMENT) << size;
        var retention = RetentionPlan.draw(keeping, isShort, segmentBytes);
        if (needsArchive && !retention.isTopicKept()) retention = retention.keepingTopic(RetentionPlan.ALL);
        var plan = new RunPlan(
                chosen,
                flush,
                nodes,
                chosen == ReplicationMode.RAFT ? shards(world, faults) : 1,
                segmentBytes,
                1 + chance.nextInt(4),
                Math.min(1 + chance.nextInt(4), choice.producers().orElse(Integer.MAX_VALUE)),
                Math.min(1 + chance.nextInt(2), choice.consumers().orElse(Integer.MAX_VALUE)),
                Math.max(16 << chance.nextInt(8), isShort ? MIN_SHORT_BODY : 0),
                Math.min((1L << chance.nextInt(7)) * MILLI, isShort ? MAX_SHORT_PAUSE : Long.MAX_VALUE),
                choice.faultNanos(),
                (200 + chance.nextInt(2_000)) * MILLI,
                chance.nextInt(4) == 0,
                chance.nextInt(3) == 0,
                world.random("transactions").nextBoolean(),
                keeping(retention, faults, world),
                links(chance),
                links(chance).withLoss(0).withRepeat(0).withReorder(0),
                faults);
        if (faults.contains(Fault.MIRROR))
            return plan.site(choice.nodes().orElse(3), plan.shards, plan.meanCalmNanos, faults);
        return plan.isLight() ? plan.lightened(choice.nodes().orElse(Math.min(nodes, 5))) : plan;
    }

    /// The plan of the other cluster of a run with `Fault.MIRROR`, which has another size, and faults at other times.
    RunPlan secondSite(RandomGenerator chance) {
        int itsShards = 1 + chance.nextInt(3);
        var its = EnumSet.of(Fault.MIRROR);
        for (var fault : faults) if (fault != Fault.ADD_SHARD && chance.nextInt(4) > 0) its.add(fault);
        if (itsShards > 1 && chance.nextInt(3) == 0) its.add(Fault.ADD_SHARD);
        return site(chance.nextBoolean() ? 1 : 3, itsShards, (400 + chance.nextInt(2_000)) * MILLI, its);
    }

    /// Nothing is deleted, so that every copy can be compared with its original.
    private RunPlan site(int itsNodes, int itsShards, long itsCalmNanos, Set<Fault> its) {
        return new RunPlan(
                mode,
                flush,
                itsNodes,
                itsShards,
                8 * MIN_SHORT_SEGMENT,
                Math.min(queues, 2),
                1,
                1,
                maxBodyBytes,
                pauseNanos,
                faultNanos,
                itsCalmNanos,
                false,
                restartsFast,
                false,
                RetentionPlan.EVERYTHING,
                members,
                clients,
                its);
    }

    boolean isLight() {
        return faults.contains(Fault.LIGHT_LOAD);
    }

    /// Bodies are as large as in any run, so that retention still has something to delete.
    private RunPlan lightened(int fewerNodes) {
        return new RunPlan(
                mode,
                flush,
                fewerNodes,
                shards == 3 || faults.contains(Fault.ADD_SHARD) ? 2 : 1,
                segmentBytes,
                1,
                1,
                1,
                LIGHT_BODY,
                LIGHT_PAUSE,
                faultNanos,
                meanCalmNanos,
                mayLoseData,
                restartsFast,
                false,
                keeping,
                members,
                clients,
                faults);
    }

    private static RetentionPlan keeping(RetentionPlan drawn, Set<Fault> faults, World world) {
        // Version 0.1.0 keeps no topic longer.
        if (faults.contains(Fault.UPGRADE)) return drawn.keepingTopic(0);
        // What version 5 consumers are owed must not be deleted.
        if (faults.contains(Fault.VERSION_5)) return drawn.keepingTopic(RetentionPlan.ALL);
        // A message that had to leave may never have been popped.
        return drawn.isTopicSized() && SimulatedPops.areIn(world) ? drawn.keepingTopic(RetentionPlan.ALL) : drawn;
    }

    private static int shards(World world, Set<Fault> faults) {
        int drawn = 1 + world.random("groups").nextInt(3);
        return faults.contains(Fault.ADD_SHARD) ? Math.max(2, drawn) : drawn;
    }

    private static int nodes(ReplicationMode mode, RandomGenerator chance) {
        return switch (mode) {
            case SINGLE -> 1;
            case ASYNC, SYNC -> 2 + chance.nextInt(2);
            case RAFT -> chance.nextInt(4) == 0 ? 5 : 3;
        };
    }

    /// No cluster is formed with so many nodes: the others are added later.
    private static void grow(Set<Fault> faults) {
        faults.add(Fault.CHANGE_VOTERS);
        faults.remove(Fault.UPGRADE);
        faults.remove(Fault.OLD_CONFIG);
    }

    /// Of the clusters with more than three nodes most have five, as a run costs about as much as it has nodes.
    private static int largerCluster(World world) {
        return switch (world.random("larger cluster").nextInt(8)) {
            case 0 -> 9;
            case 1 -> 7;
            default -> 5;
        };
    }

    private static LinkQuality links(RandomGenerator chance) {
        var quality = LinkQuality.PERFECT.withDelay(20_000L << chance.nextInt(6), 10_000L << chance.nextInt(8));
        if (chance.nextInt(3) > 0) quality = quality.withLoss(chance.nextDouble() * 0.03);
        if (chance.nextInt(3) > 0) quality = quality.withRepeat(chance.nextDouble() * 0.1);
        if (chance.nextInt(3) > 0) quality = quality.withReorder(chance.nextDouble() * 0.2);
        if (chance.nextInt(3) > 0) quality = quality.withTail(chance.nextDouble() * 0.02, 2 * SECOND);
        return quality;
    }

    private static Set<Fault> faults(
            World world, ReplicationMode mode, FlushMode flush, boolean isShort, RunOptions choice) {
        var chosen = EnumSet.noneOf(Fault.class);
        for (var fault : Fault.values()) {
            // One random generator per kind, so adding or removing one does not shift the others.
            if (world.random("is there " + fault).nextInt(3) > 0 && fault.fits(mode, flush)) chosen.add(fault);
        }
        if (!isShort) chosen.remove(Fault.STAY_AWAY);
        if (!isShort) chosen.removeIf(Fault::variesRetention);
        if (world.random("files").nextBoolean()) chosen.remove(Fault.OTHER_FILES);
        if (world.random("editor").nextBoolean()) chosen.remove(Fault.EDIT_SETTINGS);
        if (world.random("upgrade").nextBoolean()) chosen.remove(Fault.UPGRADE);
        if (world.random("voters").nextBoolean()) chosen.remove(Fault.CHANGE_VOTERS);
        if (world.random("added").nextInt(3) > 0) chosen.remove(Fault.ADD_SHARD);
        if (world.random("backups").nextBoolean()) chosen.remove(Fault.BACKUP);
        if (world.random("second").nextBoolean()) chosen.remove(Fault.SECOND_CLUSTER);
        if (world.random("version 5").nextBoolean()) chosen.remove(Fault.VERSION_5);
        if (world.random("zones").nextBoolean()) chosen.remove(Fault.ZONES);
        if (world.random("loops").nextBoolean()) chosen.remove(Fault.LOOPS);
        if (world.random("majority").nextInt(5) > 0 || !choice.with().isEmpty()) chosen.remove(Fault.LOST_MAJORITY);
        if (world.random("burst").nextInt(4) > 0 || !choice.with().isEmpty()) chosen.remove(Fault.BURST);
        if (world.random("heaps").nextInt(4) > 0 || !choice.with().isEmpty()) chosen.remove(Fault.SMALL_HEAPS);
        chosen.remove(Fault.LIGHT_LOAD);
        chosen.remove(Fault.MIRROR);
        if (choice.with().contains(Fault.LIGHT_LOAD)) chosen.removeAll(COSTLY);
        for (var fault : choice.with()) if (fault.fits(mode, flush)) chosen.add(fault);
        if (choice.with().stream().anyMatch(Fault::needsNewVersion)) chosen.remove(Fault.UPGRADE);
        chosen.removeAll(choice.without());
        if (chosen.contains(Fault.MIRROR)) chosen.retainAll(MirrorRun.FAULTS);
        if (chosen.contains(Fault.UPGRADE)) chosen.removeIf(Fault::needsNewVersion);
        if (chosen.contains(Fault.LOST_MAJORITY)) chosen.removeIf(Fault::needsMajority);
        // Nodes that are added on both sides of a recovery get the same numbers, and then one side stops.
        if (chosen.contains(Fault.LOST_MAJORITY) && !choice.with().contains(Fault.CHANGE_VOTERS))
            chosen.remove(Fault.CHANGE_VOTERS);
        if (!chosen.contains(Fault.VERSION_5)) chosen.remove(Fault.USERS);
        // Most checks of these clients need to know when a message is visible again.
        else if (world.random("clocks of version 5").nextInt(4) > 0)
            chosen.removeIf(fault -> (fault == Fault.CLOCK_JUMP || fault == Fault.WRONG_CLOCK)
                    && !choice.with().contains(fault));
        // More members than a cluster was formed with are fine then.
        if (chosen.contains(Fault.CHANGE_VOTERS)) chosen.remove(Fault.OLD_CONFIG);
        // So are more shards.
        if (chosen.contains(Fault.ADD_SHARD)) chosen.remove(Fault.OLD_CONFIG);
        return chosen;
    }
}
