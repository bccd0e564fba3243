// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.replication.site.SiteSettings;
import io.trijet.world.World;
import java.util.Set;

/// The zones of a run's nodes, assigned round-robin; `count` is 0 in a run without zones.
record ZoneLayout(int count, boolean needsTwoZones, boolean prefersLast) {
    static final ZoneLayout NONE = new ZoneLayout(0, false, false);

    /// Draws the layout of a run. If voters change, two zones are never required, because all voters may end up in
    /// one.
    static ZoneLayout draw(World world, RunPlan plan) {
        if (!plan.faults().contains(Fault.ZONES)) return NONE;
        var chance = world.random("layout of zones");
        boolean staysInTwo = plan.nodes() > 1 && !plan.faults().contains(Fault.CHANGE_VOTERS);
        return new ZoneLayout(
                chance.nextInt(3) == 0 ? 3 : 2, chance.nextInt(4) > 0 && staysInTwo, chance.nextBoolean());
    }

    String of(NodeId node) {
        return count == 0 ? "" : "zone-" + Integer.parseInt(node.name().substring(1)) % count;
    }

    SiteSettings settingsOf(NodeId node) {
        return new SiteSettings(
                of(node), needsTwoZones, prefersLast ? Set.of("zone-" + (count - 1)) : Set.of(), true, true);
    }
}
