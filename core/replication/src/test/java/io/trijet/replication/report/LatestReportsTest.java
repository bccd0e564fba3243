// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LatestReportsTest {
    private static final Duration MAX_AGE = Duration.ofSeconds(10);
    private static final NodeId MEMBER = new NodeId("n1");
    private static final NodeId GONE = new NodeId("n2");
    private static final NodeId JOINING = new NodeId("n3");

    private final World world = new World(1);
    private final LatestReports<String> reports = new LatestReports<>(new VirtualClock(world, 0, 0), MAX_AGE);

    @Test
    void a_report_is_stale_from_its_maximum_age_on() {
        reports.put(MEMBER, "first");
        world.runFor(MAX_AGE.toNanos() - 1);
        assertThat(reports.fresh(MEMBER)).contains("first");

        world.runFor(1);

        assertThat(reports.fresh(MEMBER)).isEmpty();
        assertThat(reports.allFresh()).isEmpty();
        assertThat(reports.last(MEMBER)).contains("first");
        assertThat(reports.put(MEMBER, "second")).contains("first");
        assertThat(reports.allFresh()).containsOnlyKeys(MEMBER);
    }

    @Test
    void only_the_stale_reports_of_other_nodes_are_removed() {
        reports.put(MEMBER, "stale");
        reports.put(GONE, "stale");
        world.runFor(MAX_AGE.toNanos());
        reports.put(JOINING, "fresh");

        reports.removeStaleExcept(List.of(MEMBER));

        assertThat(reports.reporters()).containsExactlyInAnyOrder(MEMBER, JOINING);
    }
}
