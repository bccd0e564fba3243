// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import static io.trijet.cluster.retention.ComparedSetting.ARCHIVE_GRACE;
import static io.trijet.cluster.retention.ComparedSetting.RETENTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.DiskPressureRule.Pressure;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageConfig;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The view of n0, which has the default settings, in a cluster of two.
final class ClusterRetentionTest {
    private static final NodeId SELF = new NodeId("n0");
    private static final NodeId OTHER = new NodeId("n1");
    private static final NodeConfig.Settings DEFAULTS =
            NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC);
    private static final DiskState EMPTY = new DiskState(0, List.of(0));

    private final World world = new World(1);
    private final ClusterRetention retention =
            new ClusterRetention(config(), new VirtualClock(world, 0, 0), new SharedCatalog());

    private static NodeConfig config() {
        var address = new Address("127.0.0.1", 1);
        var members = Stream.of(SELF, OTHER)
                .map(node -> new NodeConfig.Member(node, address, address))
                .toList();
        return new NodeConfig("trijet", "id", SELF, members, List.of("broker-a"), ReplicationMode.SYNC, DEFAULTS);
    }

    private void otherReports(NodeConfig.Settings settings, String archive) {
        var sent = new NodeReport(FileSettings.of(settings, archive), EMPTY).encode();
        retention.received(OTHER, NodeReport.decode(sent).orElseThrow());
    }

    private long retentionAfter(Duration time, List<NodeId> down) {
        retention.observe(down);
        world.runFor(time.toNanos());
        retention.observe(down);
        return retention.agreement().largest(RETENTION);
    }

    @Test
    void a_running_node_that_never_reports_is_waited_for() {
        assertThat(retentionAfter(Duration.ofDays(10), List.of())).isEqualTo(RetentionAgreement.UNLIMITED);
    }

    @Test
    void an_unknown_node_is_waited_for_until_it_has_been_down_for_a_day() {
        assertThat(retentionAfter(Duration.ofDays(1).minusMinutes(1), List.of(OTHER)))
                .isEqualTo(RetentionAgreement.UNLIMITED);
        assertThat(retentionAfter(Duration.ofMinutes(2), List.of(OTHER)))
                .isEqualTo(Duration.ofDays(3).toMillis());
    }

    @Test
    void a_known_node_counts_however_long_it_is_down() {
        otherReports(DEFAULTS.with(new Retention.Limits(Duration.ofDays(30), Long.MAX_VALUE, 85, 95)), "");

        assertThat(retentionAfter(Duration.ofDays(10), List.of(OTHER)))
                .isEqualTo(Duration.ofDays(30).toMillis());
    }

    @Test
    void the_longest_grace_period_counts_and_differing_archives_are_named() {
        otherReports(DEFAULTS.with(DEFAULTS.limits().with(Limit.ARCHIVE_GRACE, Duration.ofDays(90))), "s3://a/b c");

        assertThat(retention.agreement().largest(ARCHIVE_GRACE))
                .isEqualTo(Duration.ofDays(90).toMillis());
        assertThat(retention.agreement().hasOneArchive()).isFalse();
        assertThat(retention.warnings())
                .satisfiesExactly(
                        grace -> assertThat(grace).contains("archive-grace (7d on n0; 90d on n1)"),
                        archive -> assertThat(archive).contains("archive (none on n0; s3://a/b c on n1)"));
    }

    @Test
    void keys_of_a_later_version_are_ignored_and_malformed_reports_are_rejected() {
        assertThat(FileSettings.decode("later=x retention=5 archive=")
                        .orElseThrow()
                        .values())
                .containsOnlyKeys(RETENTION);
        assertThat(FileSettings.decode("retention=soon archive=")).isEmpty();
        assertThat(FileSettings.decode("retention=-1 archive=")).isEmpty();
        assertThat(FileSettings.decode("retention=5")).isEmpty();
        assertThat(NodeReport.decode(MemorySegment.ofArray(new byte[] {0, 0}))).isEmpty();
        assertThat(NodeReport.decode(MemorySegment.ofArray(new byte[] {0, 0, 2, 0})))
                .isEmpty();
    }

    @Test
    void segments_that_are_being_unlinked_count_as_free_space() {
        var disks = retention.disks();
        disks.measured(0, 0.9, 0.5);
        assertThat(disks.deletesEarly(0, List.of(SELF))).isTrue();
        disks.measuredDeleting(0, 0.1);
        assertThat(disks.deletesEarly(0, List.of(SELF))).isFalse();
    }

    @Test
    void deleting_a_log_relieves_a_disk_only_if_that_log_is_large_enough() {
        var limits = Retention.Limits.DEFAULT;
        assertThat(DiskPressureRule.pressure(limits, new DiskState(849, List.of(800)), 0))
                .isEqualTo(Pressure.HAS_ROOM);
        assertThat(DiskPressureRule.pressure(limits, new DiskState(850, List.of(100)), 0))
                .isEqualTo(Pressure.RELIEVABLE);
        assertThat(DiskPressureRule.pressure(limits, new DiskState(850, List.of(99)), 0))
                .isEqualTo(Pressure.BEYOND_HELP);
        assertThat(DiskPressureRule.pressure(limits, new DiskState(900, List.of(800, 10)), 1))
                .isEqualTo(Pressure.BEYOND_HELP);
    }

    @ParameterizedTest
    @CsvSource({
        "HAS_ROOM, HAS_ROOM, false",
        "HAS_ROOM, BEYOND_HELP, true",
        "RELIEVABLE, BEYOND_HELP, true",
        "BEYOND_HELP, BEYOND_HELP, false"
    })
    void the_log_is_deleted_early_only_if_that_restores_a_majority(Pressure second, Pressure third, boolean expected) {
        assertThat(DiskPressureRule.deletesEarly(List.of(Pressure.RELIEVABLE, second, third)))
                .isEqualTo(expected);
    }
}
