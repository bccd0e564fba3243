// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.LinkQuality;
import java.util.random.RandomGenerator;

/// How long and how often a run has faults, and how bad the links between members and to clients are meanwhile. With
/// `mayLoseData` the operator may promote with `--accept-data-loss`.
record FaultIntensity(
        long faultNanos,
        long meanCalmNanos,
        boolean mayLoseData,
        boolean restartsFast,
        LinkQuality members,
        LinkQuality clients) {
    static final FaultIntensity NONE =
            new FaultIntensity(0, RunPlan.SECOND, false, false, LinkQuality.PERFECT, LinkQuality.PERFECT);

    static FaultIntensity draw(RandomGenerator chance, long faultNanos) {
        long meanCalmNanos = (200 + chance.nextInt(2_000)) * RunPlan.MILLI;
        boolean mayLoseData = chance.nextInt(4) == 0;
        boolean restartsFast = chance.nextInt(3) == 0;
        var members = links(chance);
        var clients = links(chance).withLoss(0).withRepeat(0).withReorder(0);
        return new FaultIntensity(faultNanos, meanCalmNanos, mayLoseData, restartsFast, members, clients);
    }

    /// Returns a copy with the given mean time between faults, in which the operator accepts no data loss.
    FaultIntensity lossless(long newMeanNanos) {
        return new FaultIntensity(faultNanos, newMeanNanos, false, restartsFast, members, clients);
    }

    FaultIntensity withPerfectLinks() {
        return new FaultIntensity(
                faultNanos, meanCalmNanos, mayLoseData, restartsFast, LinkQuality.PERFECT, LinkQuality.PERFECT);
    }

    /// Returns a copy whose links only delay messages a little. Lost and late messages slow the producers down to a
    /// tenth, so that the log hardly grows.
    FaultIntensity withReliableLinks() {
        return new FaultIntensity(
                faultNanos,
                meanCalmNanos,
                mayLoseData,
                restartsFast,
                members.withLoss(0).withReorder(0).withTail(0, 0),
                clients.withTail(0, 0));
    }

    private static LinkQuality links(RandomGenerator chance) {
        var quality = LinkQuality.PERFECT.withDelay(20_000L << chance.nextInt(6), 10_000L << chance.nextInt(8));
        if (chance.nextInt(3) > 0) quality = quality.withLoss(chance.nextDouble() * 0.03);
        if (chance.nextInt(3) > 0) quality = quality.withRepeat(chance.nextDouble() * 0.1);
        if (chance.nextInt(3) > 0) quality = quality.withReorder(chance.nextDouble() * 0.2);
        if (chance.nextInt(3) > 0) quality = quality.withTail(chance.nextDouble() * 0.02, 2 * RunPlan.SECOND);
        return quality;
    }
}
