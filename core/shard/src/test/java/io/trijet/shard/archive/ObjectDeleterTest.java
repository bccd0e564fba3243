// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.kept.ArchivedFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each condition for deleting an object from the archive, with all the others met.
final class ObjectDeleterTest {
    private static final long GRACE_MILLIS = 60_000;
    private static final String OBJECT = ObjectNames.of("cluster", "broker-a").next(0, 100, () -> 7);
    private static final ArchivedFile FILE = new ArchivedFile(OBJECT, 0, 100, 100, 0, 0, 0);

    private final ShardFixture shard;
    private final ObjectDeleter deleter;

    ObjectDeleterTest() throws IOException {
        shard = ShardFixture.single();
        deleter = new ObjectDeleter(
                shard.context, shard.machine, ObjectNames.of("cluster", "broker-a"), () -> GRACE_MILLIS);
    }

    private void release(String object) {
        shard.on(() -> deleter.release(List.of(object), AppendListener.NOBODY));
    }

    private void releaseLongAgo(String object) {
        release(object);
        shard.runSeconds(1);
        shard.node.clock().jumpWall(GRACE_MILLIS);
    }

    private void listAsFile() {
        shard.propose(new StateChange.FileArchived(FILE));
    }

    /// Runs one round, and returns the number of deletions so far.
    private long deletions(Optional<String> reserved) {
        shard.on(() -> deleter.deleteDue(shard.objects, reserved));
        shard.runSeconds(1);
        return shard.node.meter().count(BrokerMetric.ARCHIVE_FILES_DELETED);
    }

    private long deletions() {
        return deletions(Optional.empty());
    }

    @Test
    void an_object_is_deleted_and_forgotten_after_the_grace_period() {
        release(OBJECT);
        shard.runSeconds(1);
        shard.node.clock().jumpWall(GRACE_MILLIS - 1500);

        assertThat(deletions()).isZero();
        assertThat(deletions()).isOne();
        assertThat(shard.machine.state().releasedObjects()).isEmpty();
    }

    @Test
    void an_object_of_another_cluster_is_only_forgotten() {
        releaseLongAgo("other/broker-a/object");

        assertThat(deletions()).isZero();
        assertThat(shard.machine.state().releasedObjects()).isEmpty();
    }

    @Test
    void the_object_that_is_reserved_for_an_upload_stays() {
        releaseLongAgo(OBJECT);

        assertThat(deletions(Optional.of(OBJECT))).isZero();
        assertThat(deletions()).isOne();
    }

    @Test
    void an_object_stays_until_its_release_is_safe() {
        releaseLongAgo("other/broker-a/object");
        shard.propose(new StateChange.ObjectsReleased(0, List.of(OBJECT)));

        assertThat(deletions()).isZero();
        assertThat(deletions()).isOne();
    }

    @Test
    void an_object_stays_until_the_drop_of_its_file_is_safe() {
        listAsFile();
        releaseLongAgo(OBJECT);
        shard.propose(new StateChange.FilesDropped(List.of(FILE.to())));

        assertThat(deletions()).isZero();
        assertThat(deletions()).isOne();
    }

    @Test
    void an_object_stays_although_the_record_of_its_file_is_not_safe_yet() {
        releaseLongAgo(OBJECT);
        listAsFile();
        shard.propose(new StateChange.ObjectsReleased(0, List.of(OBJECT)));

        assertThat(deletions()).isZero();
    }

    @Test
    void a_round_examines_a_bounded_number_of_names_and_the_next_continues_after_them() {
        releaseLongAgo(OBJECT);
        for (int i = 0; i < 1500; i += 100) {
            var young =
                    IntStream.range(i, i + 100).mapToObj(number -> "a" + number).toList();
            shard.on(() -> deleter.release(young, AppendListener.NOBODY));
        }
        assertThat(deletions()).isZero();
        assertThat(deletions()).isOne();
        shard.node.clock().jumpWall(GRACE_MILLIS);
        for (int round = 0; round < 15; round++) deletions();
        assertThat(shard.machine.state().releasedObjects()).isEmpty();
    }

    @Test
    void a_failed_deletion_is_repeated() {
        releaseLongAgo(OBJECT);
        shard.objects.startOutage(Duration.ofMillis(500).toNanos());

        assertThat(deletions()).isZero();
        assertThat(deletions()).isOne();
    }
}
