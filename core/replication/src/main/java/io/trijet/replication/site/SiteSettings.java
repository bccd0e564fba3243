// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import java.util.Set;

/// A node's configuration of zones and leader placement.
///
/// `zone` is empty if it is not set, and `leaderZones` if no zone is preferred. `needsTwoZones`: as a leader, this node
/// acknowledges only what is on disk in two zones.
public record SiteSettings(
        String zone, boolean needsTwoZones, Set<String> leaderZones, boolean mayLead, boolean yieldsWhenSlow) {
    public static final SiteSettings DEFAULT = new SiteSettings("", false, Set.of(), true, true);

    public SiteSettings {
        leaderZones = Set.copyOf(leaderZones);
        if (needsTwoZones && zone.isEmpty())
            throw new IllegalArgumentException("ack-zones = 2 requires the key zone to be set on every node");
    }
}
