// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trijet.harness.cluster.ShortProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Moves real directories to real file systems.
@Tag("needs:mkfs.ext4")
final class SmallVolumeTest {
    @TempDir
    Path root = Path.of("");

    private Path data = Path.of("");
    private Path beside = Path.of("");

    @BeforeEach
    void make() throws IOException {
        assumeTrue(Prerequisite.VOLUME.isMet(), () -> "skipped, needs " + Prerequisite.VOLUME.text());
        data = root.resolve("n1");
        beside = Files.createDirectory(root.resolve("conf"));
        Files.createDirectories(data.resolve("log"));
        Files.writeString(data.resolve("log").resolve("segment"), "what was acknowledged");
    }

    @AfterEach
    void clear() throws IOException, InterruptedException {
        if (Prerequisite.VOLUME.isMet()) volume().restore();
    }

    private SmallVolume volume() {
        return new SmallVolume(data, beside);
    }

    private void assertContent() throws IOException {
        assertThat(data.resolve("log").resolve("segment")).hasContent("what was acknowledged");
    }

    private void assertIsBack() throws IOException {
        assertContent();
        assertThat(volume().isInPlace()).isTrue();
        assertThat(Files.getFileStore(data)).isEqualTo(Files.getFileStore(beside));
        assertThat(beside).isEmptyDirectory();
        assertThat(volume().needsRestore()).isFalse();
        try (var names = Files.list(data)) {
            assertThat(names.map(Path::getFileName).map(Path::toString)).doesNotContain("fill", "lost+found");
        }
    }

    @Test
    void a_directory_moved_to_a_small_volume_can_be_filled_and_is_restored_with_its_writes() throws Exception {
        volume().move();
        assertContent();
        assertThat(volume().needsRestore()).isTrue();
        assertThat(Files.getFileStore(data)).isNotEqualTo(Files.getFileStore(beside));
        var late = data.resolve("log").resolve("late");
        volume().fill();
        assertThatThrownBy(() -> Files.write(late, new byte[1 << 16])).hasMessageContaining("No space left");
        volume().empty();
        Files.writeString(late, "with room");
        volume().restore();
        assertIsBack();
        assertThat(late).hasContent("with room");
    }

    /// The file system is there, but nothing is mounted any more.
    @Test
    void the_directory_is_restored_after_its_volume_was_unmounted() throws Exception {
        volume().move();
        volume().fill();
        assertThat(volume().isInPlace()).isTrue();
        ShortProcess.require("umount", data.toString());
        assertThat(volume().isInPlace()).isFalse();
        volume().restore();
        assertIsBack();
    }

    @Test
    void a_move_interrupted_before_the_volume_was_complete_is_undone() throws Exception {
        Files.move(data, beside.resolve("n1.aside"));
        Files.createDirectory(data);
        Files.writeString(beside.resolve("n1.volume.new"), "not whole");
        assertThat(volume().isInPlace()).isFalse();
        volume().restore();
        assertIsBack();
    }

    @Test
    void a_move_interrupted_during_cleanup_is_restored_from_the_volume() throws Exception {
        volume().move();
        Files.createDirectories(beside.resolve("n1.aside").resolve("log"));
        volume().restore();
        assertIsBack();
    }

    /// As a process does that is started where nothing is mounted.
    @Test
    void files_written_under_an_unmounted_mount_point_are_not_restored() throws Exception {
        volume().move();
        ShortProcess.require("umount", data.toString());
        Files.writeString(data.resolve("stray"), "nobody's");
        volume().restore();
        assertIsBack();
        assertThat(data.resolve("stray")).doesNotExist();
    }

    @Test
    void a_restore_interrupted_while_copying_starts_again() throws Exception {
        volume().move();
        Files.createDirectories(beside.resolve("n1.back"));
        volume().restore();
        assertIsBack();
    }

    @Test
    void a_restore_interrupted_after_copying_is_completed() throws Exception {
        Files.move(data, beside.resolve("n1.back"));
        assertThat(SmallVolume.leftIn(beside)).containsExactly("n1");
        assertThat(volume().isInPlace()).isFalse();
        volume().restore();
        assertIsBack();
    }

    @Test
    @Tag("long")
    void a_restore_fails_while_a_file_is_open_and_succeeds_afterwards() throws Exception {
        volume().move();
        try (var writer = Files.newOutputStream(data.resolve("log").resolve("segment"), StandardOpenOption.APPEND)) {
            assertThatThrownBy(() -> volume().restore()).hasMessageContaining("busy");
            writer.write(new byte[0]);
            assertThat(SmallVolume.leftIn(beside)).containsExactly("n1");
        }
        volume().restore();
        assertIsBack();
    }

    @Test
    void a_directory_one_byte_above_the_limit_is_rejected_and_left_in_place() throws Exception {
        var said = ShortProcess.require("du", "-s", "-B1", data.toString());
        long bytes = Long.parseLong(said.split("\t", 2)[0]);
        assertThatThrownBy(() -> new SmallVolume(data, beside, bytes - 1).move())
                .hasMessageContaining("holds " + bytes + " bytes")
                .hasMessageContaining("./trijet up --fresh");
        assertIsBack();
        new SmallVolume(data, beside, bytes).move();
        assertThat(volume().needsRestore()).isTrue();
    }

    @Test
    void restoring_a_directory_that_was_never_moved_changes_nothing() throws Exception {
        volume().restore();
        assertIsBack();
    }
}
