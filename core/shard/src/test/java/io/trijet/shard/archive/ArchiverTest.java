// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.retention.TestReports;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardFixture;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.kept.ArchivedFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When the files of a topic that is kept for ten hours enter and leave the archive.
final class ArchiverTest {
    private static final Duration BEYOND_GRACE = Duration.ofDays(8);

    private static ShardFixture withKeptFiles(ShardFixture shard) {
        shard.retainHours("audit", 10);
        shard.send("audit", 13);
        shard.startHousekeeping();
        shard.age(Duration.ofHours(3));
        assertThat(shard.log.startPosition()).isPositive();
        return shard;
    }

    private static List<String> listed(ShardFixture shard) {
        return shard.machine.state().archived().values().stream()
                .map(ArchivedFile::object)
                .toList();
    }

    @Test
    void files_are_dropped_when_they_expire_and_deleted_after_the_grace_period() throws IOException {
        var shard = withKeptFiles(ShardFixture.single());
        var objects = shard.objects.names();
        shard.age(Duration.ofHours(6));
        assertThat(listed(shard)).isNotEmpty().isEqualTo(objects);
        assertThat(shard.minOffset("audit")).isZero();

        shard.age(Duration.ofHours(2));
        assertThat(listed(shard)).isEmpty();
        assertThat(shard.objects.names()).isEqualTo(objects);

        shard.age(BEYOND_GRACE);
        assertThat(shard.objects.names()).isEmpty();
    }

    @Test
    void nothing_is_deleted_by_a_grace_period_that_may_be_stale() throws IOException {
        var shard = withKeptFiles(ShardFixture.single());
        shard.age(Duration.ofHours(8));
        shard.knowsSettings = false;
        shard.age(BEYOND_GRACE);

        assertThat(listed(shard)).isEmpty();
        assertThat(shard.objects.names()).isNotEmpty();
    }

    /// After a crash, the record of a file's location can lie above the stored safe end.
    @Test
    void a_file_without_a_location_counts_as_lost_only_once_the_log_of_the_earlier_process_is_committed()
            throws IOException {
        var shard = withKeptFiles(ShardFixture.single());
        var usual = shard.archiving;
        shard.append("audit", 1);
        var restarted = new Archiver(
                shard.context,
                new Archiver.Sources(
                        usual.archive(),
                        usual.log(),
                        usual.queues(),
                        ShardFixture.single().machine,
                        usual.appender(),
                        usual.leadership(),
                        usual.level(),
                        usual.hasCaughtUp(),
                        usual.retention(),
                        usual.knowsSettings()));

        shard.on(restarted::everySecond);
        assertThat(shard.node.meter().count(StorageMetric.DAMAGED_RANGES_FOUND)).isZero();

        shard.age(Duration.ofMinutes(5));
        shard.on(restarted::everySecond);
        assertThat(shard.node.meter().count(StorageMetric.DAMAGED_RANGES_FOUND)).isPositive();
    }

    @Test
    void only_the_leader_deletes() throws IOException {
        var shard = withKeptFiles(ShardFixture.single());
        shard.age(Duration.ofHours(8));
        shard.on(shard.appender::close);
        shard.age(BEYOND_GRACE);

        assertThat(listed(shard)).isEmpty();
        assertThat(shard.objects.names()).isNotEmpty();
    }

    @Test
    void nothing_is_released_or_dropped_below_feature_level_4() throws IOException {
        var shard = withKeptFiles(ShardFixture.single(FeatureLevel.ARCHIVE));
        shard.age(Duration.ofHours(8));

        assertThat(listed(shard)).isNotEmpty().isEqualTo(shard.objects.names());
        assertThat(shard.machine.state().releasedObjects()).isEmpty();
    }

    @Test
    void nothing_is_archived_while_a_replica_has_another_archive() throws IOException {
        var pair = ShardFixture.pair();
        var leader = pair.leader();
        leader.cluster.received(
                pair.follower().node.id(),
                TestReports.of(leader.context.config().settings(), "s3://other"));

        assertThat(withKeptFiles(leader).objects.names()).isEmpty();
    }

    /// Another leader may have deleted the object in between.
    @Test
    void an_upload_that_began_in_an_earlier_leadership_is_repeated_under_another_name() throws IOException {
        var shard = ShardFixture.single();
        shard.retainHours("audit", 10);
        shard.send("audit", 13);
        shard.startHousekeeping();
        shard.skip(Duration.ofHours(3));
        assertThat(shard.world.runUntil(
                        () -> !shard.objects.names().isEmpty(),
                        Duration.ofSeconds(30).toNanos()))
                .isTrue();
        var first = shard.objects.names().getFirst();

        shard.appender.close();
        shard.appender.open(shard.replication.leadership().term());
        shard.runSeconds(3);

        assertThat(listed(shard)).isNotEmpty().doesNotContain(first);
        assertThat(shard.machine.state().releasedObjects()).containsOnlyKeys(first);
    }

    @Test
    void the_last_object_of_an_idle_topic_is_deleted_too() throws IOException {
        var shard = ShardFixture.single();
        shard.retainHours("idle", 10);
        shard.send("idle", 1);
        withKeptFiles(shard).age(Duration.ofHours(8));
        shard.age(BEYOND_GRACE);

        assertThat(shard.minOffset("idle")).isOne();
        assertThat(shard.objects.names()).isEmpty();
    }

    @Test
    void the_expiry_of_a_file_spares_later_messages_and_topics_that_are_kept_longer() throws IOException {
        var shard = ShardFixture.single();
        shard.retainHours("rare", 10);
        shard.retainHours("long", 720);
        shard.send("rare", 1);
        shard.send("long", 1);
        withKeptFiles(shard).send("rare", 1);
        var first = listed(shard).getFirst();
        shard.age(Duration.ofHours(8));

        assertThat(shard.minOffset("rare")).isOne();
        assertThat(shard.minOffset("long")).isZero();
        assertThat(listed(shard)).contains(first);
    }

    @Test
    void a_topic_that_starts_inside_of_a_file_keeps_the_rest_of_that_file() throws IOException {
        var shard = ShardFixture.single();
        shard.retainHours("audit", 1);
        shard.send("audit", 1);
        shard.skip(Duration.ofMinutes(61));
        shard.on(shard.topics::everySecond);

        assertThat(withKeptFiles(shard).minOffset("audit")).isOne();
        assertThat(listed(shard)).isNotEmpty();
    }
}
