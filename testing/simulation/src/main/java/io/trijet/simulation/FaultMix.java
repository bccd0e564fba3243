// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.World;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Chooses the kinds of faults and workloads of a seed: draws each with its own odds, applies the options, and removes
/// the kinds that cannot be combined.
///
/// Most general runs of the default mix are *swarm* runs: they have only a few kinds of faults, which strike more
/// often. With all kinds at once, a cluster is seldom healthy enough for the slower ones, and one fault hides
/// another.
final class FaultMix {
    private static final int USUAL_PERCENT = 67;

    /// The odds of each kind of fault in a general run of the default mix. A seed draws one of these.
    private static final List<Integer> SWARM_PERCENTS = List.of(8, 12, 20, 30, USUAL_PERCENT);

    private static final int GROWING_PERCENT = 75;

    /// The percentage of eligible seeds that draw each kind of fault, where it differs from `USUAL_PERCENT`.
    private static final Map<Fault, Integer> PERCENT = Map.ofEntries(
            Map.entry(Fault.ADD_SHARD, 22),
            Map.entry(Fault.AIMED, 70),
            Map.entry(Fault.ALL_CLIENTS, 0),
            Map.entry(Fault.BACKUP, 33),
            Map.entry(Fault.BURST, 17),
            Map.entry(Fault.CHANGE_VOTERS, 33),
            Map.entry(Fault.COLD_DISK, 50),
            Map.entry(Fault.EDIT_SETTINGS, 33),
            Map.entry(Fault.FAILING_CONSUMERS, 25),
            Map.entry(Fault.FOCUSED, 0),
            Map.entry(Fault.INDEX_ROT, 15),
            Map.entry(Fault.LASTING_CUT, 25),
            Map.entry(Fault.LIGHT_LOAD, 0),
            Map.entry(Fault.LOOPS, 33),
            Map.entry(Fault.LOST_MAJORITY, 13),
            Map.entry(Fault.LOW_LIMITS, 25),
            Map.entry(Fault.OPERATORS, 50),
            Map.entry(Fault.OTHER_CLIENTS, 40),
            Map.entry(Fault.OTHER_FILES, 33),
            Map.entry(Fault.SECOND_CLUSTER, 33),
            Map.entry(Fault.SLOW_WORK, 25),
            Map.entry(Fault.SMALL_DISKS, 25),
            Map.entry(Fault.SMALL_HEAPS, 17),
            Map.entry(Fault.UPGRADE, 33),
            Map.entry(Fault.VERSION_5, 33),
            Map.entry(Fault.ZONES, 33));

    /// The kinds that are not drawn with `--with`, because they would displace, starve or slow the requested ones.
    private static final Set<Fault> DOMINANT = Set.of(
            Fault.AIMED,
            Fault.BURST,
            Fault.COLD_DISK,
            Fault.FAILING_CONSUMERS,
            Fault.INDEX_ROT,
            Fault.LASTING_CUT,
            Fault.LOST_MAJORITY,
            Fault.LOW_LIMITS,
            Fault.OPERATORS,
            Fault.OTHER_CLIENTS,
            Fault.SLOW_WORK,
            Fault.SMALL_DISKS,
            Fault.SMALL_HEAPS);

    /// The expensive kinds, which are not drawn together with `LIGHT_LOAD`.
    private static final Set<Fault> COSTLY = Set.of(
            Fault.ADD_SHARD,
            Fault.BACKUP,
            Fault.CHANGE_VOTERS,
            Fault.EDIT_SETTINGS,
            Fault.SECOND_CLUSTER,
            Fault.UPGRADE,
            Fault.VERSION_5);

    /// The kinds that are drawn only if retention deletes within seconds.
    private static final Set<Fault> NEED_DELETION = Set.of(Fault.AIMED, Fault.SMALL_DISKS, Fault.STAY_AWAY);

    /// The kinds that most runs with `AIMED` omit. They keep the log from growing, or a replica from catching up, so
    /// that no snapshot would begin.
    private static final Set<Fault> STARVING = Set.of(
            Fault.BURST,
            Fault.COLD_DISK,
            Fault.LASTING_CUT,
            Fault.LOOPS,
            Fault.LOST_MAJORITY,
            Fault.LOW_LIMITS,
            Fault.SLOW_WORK,
            Fault.SMALL_DISKS,
            Fault.SMALL_HEAPS,
            Fault.UPGRADE,
            Fault.ZONES);

    private final World world;
    private final Optional<RunKind> kind;
    private final RunOptions options;
    private final boolean isGeneral;

    /// `kind` is empty if the options request faults.
    FaultMix(World world, Optional<RunKind> kind, RunOptions options) {
        this.world = world;
        this.kind = kind;
        this.options = options;
        isGeneral = kind.filter(drawn -> drawn.workload().isEmpty()).isPresent();
    }

    /// Chooses the faults of a seed. `isRetentionShort` is true if retention deletes within seconds.
    Set<Fault> draw(ReplicationMode mode, FlushMode flush, boolean isRetentionShort) {
        boolean isAimed = isGeneral && isRetentionShort && isDrawn(Fault.AIMED, USUAL_PERCENT);
        int usualPercent = isAimed ? SWARM_PERCENTS.getFirst() : swarmPercent();
        var chosen = EnumSet.noneOf(Fault.class);
        for (var fault : Fault.values()) if (isDrawn(fault, usualPercent)) chosen.add(fault);
        if (usualPercent < USUAL_PERCENT && !isAimed) chosen.add(Fault.FOCUSED);
        if (!isRetentionShort) chosen.removeIf(fault -> NEED_DELETION.contains(fault) || fault.variesRetention());
        // A disk is rolled back only while no other is corrupt, and nearly every seed would draw some corruption.
        if (world.random("sound disks").nextInt(4) == 0)
            chosen.removeIf(fault -> fault == Fault.ROT || fault.isLatent());
        if (isAimed) {
            chosen.removeIf(fault ->
                    STARVING.contains(fault) && world.random("keeps " + fault).nextInt(4) > 0);
            Aim.draw(world).provoke(chosen);
        }
        applyOptions(chosen);
        chosen.removeIf(fault -> !fault.fits(mode, flush));
        removeConflicts(chosen);
        // Most checks of version 5 clients need to know when a message is visible again.
        if (chosen.contains(Fault.VERSION_5)
                && world.random("clocks of version 5").nextInt(4) > 0)
            for (var fault : List.of(Fault.CLOCK_JUMP, Fault.WRONG_CLOCK))
                if (!options.with().contains(fault)) chosen.remove(fault);
        return chosen;
    }

    private int swarmPercent() {
        return isGeneral ? SWARM_PERCENTS.get(world.random("swarm").nextInt(SWARM_PERCENTS.size())) : USUAL_PERCENT;
    }

    /// Returns true if the seed draws the fault. Each kind has its own random generator, so adding or removing one
    /// does not affect the others.
    private boolean isDrawn(Fault fault, int usualPercent) {
        return world.random("is there " + fault).nextInt(100) < percent(fault, usualPercent);
    }

    private int percent(Fault fault, int usualPercent) {
        if (fault == Fault.MIRROR || ScenarioRun.SCENARIOS.contains(fault))
            return kind.filter(drawn -> drawn.workload().contains(fault)).isPresent() ? 100 : 0;
        if (fault == Fault.CHANGE_VOTERS && isGeneral)
            return kind.orElseThrow() == RunKind.OTHER_RAFT ? GROWING_PERCENT : 0;
        if (PERCENT.containsKey(fault)) return PERCENT.get(fault);
        // These two are settings rather than faults.
        return fault == Fault.SMALL_SIZES || fault == Fault.USERS ? USUAL_PERCENT : usualPercent;
    }

    private void applyOptions(Set<Fault> chosen) {
        if (options.with().contains(Fault.FOCUSED)) chosen.clear();
        if (!options.with().isEmpty()) chosen.removeAll(DOMINANT);
        if (options.with().contains(Fault.INDEX_ROT)) chosen.removeIf(fault -> fault == Fault.ROT || fault.isLatent());
        if (options.with().contains(Fault.LIGHT_LOAD)) chosen.removeAll(COSTLY);
        // The clusters of mirrors and scenarios do not grow, so they cannot reach every size.
        if (options.nodes().isPresent())
            chosen.removeIf(fault -> fault == Fault.MIRROR || ScenarioRun.SCENARIOS.contains(fault));
        boolean isOnlyAimed = options.with().stream().noneMatch(Aim::canStrike);
        if (options.with().contains(Fault.AIMED) && isOnlyAimed) Aim.draw(world).provoke(chosen);
        chosen.addAll(options.with());
        if (options.with().stream().anyMatch(Fault::needsNewVersion)) chosen.remove(Fault.UPGRADE);
        chosen.removeAll(options.without());
    }

    private static void removeConflicts(Set<Fault> chosen) {
        if (chosen.contains(Fault.MIRROR)) chosen.retainAll(MirrorRun.FAULTS);
        ScenarioRun.scenario(chosen).map(ScenarioRun::faultsOf).ifPresent(chosen::retainAll);
        if (!EverydayScenario.hasItsCluster(chosen))
            chosen.removeAll(Set.of(Fault.DEPLOY_CONSUMER, Fault.KILL_CONSUMER));
        if (chosen.contains(Fault.SMALL_DISKS)) chosen.removeIf(SmallDisks::conflictsWith);
        if (chosen.contains(Fault.UPGRADE)) chosen.removeIf(Fault::needsNewVersion);
        if (chosen.contains(Fault.LOST_MAJORITY)) chosen.removeIf(Fault::needsMajority);
        if (!chosen.contains(Fault.VERSION_5) && !chosen.contains(Fault.DRILLS)) chosen.remove(Fault.USERS);
        // A node that drops the damaged start of its log cannot wait for the repair of an index.
        if (chosen.contains(Fault.ROT) || chosen.stream().anyMatch(Fault::isLatent)) chosen.remove(Fault.INDEX_ROT);
        // With a wrong clock, the due time of a retry is unknown.
        if (chosen.contains(Fault.FAILING_CONSUMERS) || chosen.contains(Fault.OTHER_CLIENTS))
            chosen.removeAll(Set.of(Fault.CLOCK_JUMP, Fault.WRONG_CLOCK));
        // A cluster that has grown accepts a configuration with fewer members or shards.
        if (chosen.contains(Fault.CHANGE_VOTERS) || chosen.contains(Fault.ADD_SHARD)) chosen.remove(Fault.OLD_CONFIG);
    }
}
