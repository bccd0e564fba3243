// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.NodeList;
import io.trijet.protocol.text.BooleanWords;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.site.SiteSettings;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keys for zones and leader placement. See `docs/zones.md`.
final class SiteKeys {
    static final Key<String> ZONE =
            new Key<>("zone", "", "raft: this node's failure domain (zone, room or rack)", SiteKeys::zone);

    static final Key<Boolean> ACK_ZONES = new Key<>(
            "ack-zones",
            "1",
            "raft: 2 requires disks in two zones for an acknowledgement; equal on all nodes",
            SiteKeys::isTwo);

    static final Key<Set<String>> LEADER_ZONES = new Key<>(
                    "leader-zones",
                    "",
                    "raft: preferred zones for leaders (eu-1a,eu-1b); default: all",
                    SiteKeys::zones)
            .liveFrom(FeatureLevel.SITES);

    static final Key<Boolean> MAY_LEAD = new Key<>(
                    "may-lead",
                    Boolean.toString(SiteSettings.DEFAULT.mayLead()),
                    "raft: if false, lead only until another node can",
                    BooleanWords::parse)
            .liveFrom(FeatureLevel.SITES);

    static final Key<Boolean> YIELD_WHEN_SLOW = new Key<>(
                    "yield-when-slow",
                    Boolean.toString(SiteSettings.DEFAULT.yieldsWhenSlow()),
                    "raft: transfer leadership when several times slower than other nodes",
                    BooleanWords::parse)
            .liveFrom(FeatureLevel.SITES);

    private SiteKeys() {}

    static List<Key<?>> all() {
        return List.of(ZONE, ACK_ZONES, LEADER_ZONES, MAY_LEAD, YIELD_WHEN_SLOW);
    }

    static SiteSettings settings(Configuration values) {
        if (values.get(ACK_ZONES) && values.get(Keys.MODE) != ReplicationMode.RAFT)
            throw new IllegalArgumentException("ack-zones = 2 needs mode raft");
        return new SiteSettings(
                values.get(ZONE),
                values.get(ACK_ZONES),
                values.get(LEADER_ZONES),
                values.get(MAY_LEAD),
                values.get(YIELD_WHEN_SLOW));
    }

    private static String zone(String text) {
        var zone = text.strip();
        if (NodeList.Listed.rackNameError(zone).isEmpty()) return zone;
        throw new IllegalArgumentException(
                "expected up to " + NodeList.Listed.MAX_RACK_CHARS + " letters, digits, dots, dashes or underscores");
    }

    private static Set<String> zones(String text) {
        return Stream.of(text.split(",", -1))
                .map(SiteKeys::zone)
                .filter(zone -> !zone.isEmpty())
                .collect(Collectors.toSet());
    }

    private static boolean isTwo(String text) {
        if (!text.strip().matches("[12]")) throw new IllegalArgumentException("expected 1 or 2");
        return text.strip().equals("2");
    }
}
