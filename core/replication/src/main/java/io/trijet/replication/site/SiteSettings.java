// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import java.util.List;
import java.util.Set;

/// What a node's configuration says of zones and of who leads.
///
/// `zone` is empty if it is not given, `leaderZones` if all are as good. `needsTwoZones`: what this node acknowledges
/// as a leader is on disks in two zones.
public record SiteSettings(
        String zone, boolean needsTwoZones, Set<String> leaderZones, boolean mayLead, boolean yieldsWhenSlow) {
    public static final SiteSettings DEFAULT = new SiteSettings("", false, Set.of(), true, true);

    public static final List<String> LIVE_KEYS = List.of("leader-zones", "may-lead", "yield-when-slow");

    public SiteSettings {
        leaderZones = Set.copyOf(leaderZones);
        if (needsTwoZones && zone.isEmpty())
            throw new IllegalArgumentException("ack-zones = 2 needs the key zone, on every node");
    }
}
