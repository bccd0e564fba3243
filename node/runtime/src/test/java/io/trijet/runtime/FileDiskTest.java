// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.DiskPurpose;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileDiskTest {
    @TempDir
    Path directory;

    private FileDisk disk;

    @BeforeEach
    void open() throws IOException {
        disk = FileDisk.at(directory.resolve("data"));
    }

    private static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(MemorySegment bytes) {
        return new String(bytes.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
    }

    @Test
    void a_subdirectory_leaves_the_reserve_of_its_parent() throws Exception {
        try (var reserved = FileDisk.at(directory.resolve("reserved"), disk.totalBytes())) {
            var below = reserved.directory("below");
            assertThat(below.hasRoom(DiskPurpose.LOG, 1)).isFalse();
            assertThat(below.hasRoom(DiskPurpose.INDEX, 1)).isTrue();
        }
    }

    @Test
    void created_files_and_directories_are_not_readable_by_other_users() throws Exception {
        disk.create("log", 1).close();
        disk.replace("state", bytes("x"));
        disk.lock("LOCK", "me");
        disk.directory("below");
        assertThat(modes("data", "data/log", "data/state", "data/LOCK", "data/below"))
                .containsExactly("rwxr-x---", "rw-r-----", "rw-r-----", "rw-r-----", "rwxr-x---");
    }

    @Test
    void directories_that_earlier_versions_left_open_are_closed() throws Exception {
        var below = Files.createDirectory(disk.path().resolve("below"));
        Files.setPosixFilePermissions(below, PosixFilePermissions.fromString("rwxr-xr-x"));
        disk.directory("below");
        assertThat(modes("data/below")).containsExactly("rwxr-x---");
    }

    @Test
    void an_fsync_of_the_tree_tolerates_foreign_directories_and_links() throws Exception {
        disk.directory("below").replace("state", bytes("x"));
        Files.createDirectory(disk.path().resolve("lost+found"), PosixFilePermissions.asFileAttribute(Set.of()));
        Files.createSymbolicLink(disk.path().resolve("loop"), disk.path());
        Files.createSymbolicLink(disk.path().resolve("broken"), directory.resolve("absent"));

        assertThatCode(() -> disk.fsyncTree(2)).doesNotThrowAnyException();
    }

    private List<String> modes(String... names) throws IOException {
        var modes = new ArrayList<String>();
        for (var name : names)
            modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))));
        return modes;
    }

    @Test
    void files_created_by_root_belong_to_the_owner_of_the_directory() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can give files away");
        Files.setAttribute(directory, "unix:uid", 4242);
        var given = FileDisk.at(directory.resolve("new/data"));
        given.create("log", 1).close();
        given.replace("state", bytes("x"));
        given.lock("LOCK", "me");
        given.directory("below").create("log", 1).close();
        try (var all = Files.walk(directory.resolve("new"))) {
            assertThat(all)
                    .hasSize(7)
                    .allSatisfy(file ->
                            assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(4242));
        }
    }

    @Test
    void a_new_file_holds_zeros_except_for_the_written_bytes() throws Exception {
        try (var file = disk.create("0000", 4096)) {
            file.write(10, bytes("hello"));
            file.fsync();
            var read = MemorySegment.ofArray(new byte[7]);
            file.read(9, read);
            assertThat(text(read)).isEqualTo("\0hello\0");
            assertThat(file.size()).isEqualTo(4096);
        }
        assertThatThrownBy(() -> disk.create("0000", 1)).isInstanceOf(FileAlreadyExistsException.class);
        assertThatThrownBy(() -> disk.open("0001")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void reading_past_the_end_fails_with_the_requested_position() throws Exception {
        try (var file = disk.create("0000", 100)) {
            assertThatThrownBy(() -> file.read(90, MemorySegment.ofArray(new byte[11])))
                    .isInstanceOf(EOFException.class)
                    .hasMessageContaining("0000 ends before 101");
        }
    }

    @Test
    void a_mapping_shows_later_writes() throws Exception {
        try (var file = disk.create("0000", 4096);
                var arena = Arena.ofConfined()) {
            var window = file.map(4096, arena);
            file.write(0, bytes("later"));
            assertThat(text(window.asSlice(0, 5))).isEqualTo("later");
            assertThat(window.isReadOnly()).isTrue();
            assertThatThrownBy(() -> file.map(4097, arena)).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void replacing_a_file_leaves_no_temporary_file() throws Exception {
        disk.replace("VERSION", bytes("one"));
        disk.replace("VERSION", bytes("two"));
        assertThat(text(disk.read("VERSION"))).isEqualTo("two");
        assertThat(disk.names()).containsExactly("VERSION");
    }

    @Test
    void a_replacement_that_a_crash_cut_short_is_invisible_and_overwritten() throws Exception {
        disk.replace("VERSION", bytes("old"));
        Files.writeString(disk.path().resolve("VERSION" + FileNames.REPLACING), "half of a longer con");
        assertThat(disk.names()).containsExactly("VERSION");
        disk.replace("VERSION", bytes("new"));
        assertThat(text(disk.read("VERSION"))).isEqualTo("new");
    }

    @Test
    void names_are_sorted_files_without_directories() throws Exception {
        disk.create("b", 0).close();
        disk.create("a", 0).close();
        disk.directory("sub").create("c", 0).close();
        assertThat(disk.names()).containsExactly("a", "b");
        disk.rename("a", "b");
        assertThat(disk.names()).containsExactly("b");
        disk.delete("b");
        disk.delete("b");
        disk.fsyncNames();
        assertThat(disk.exists("b")).isFalse();
        assertThat(disk.directory("sub").exists("c")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", ".", "a/b", "/etc", "a\\b", ".hidden", "a b", "x.replacing", "ä"})
    void names_that_are_not_plain_are_rejected(String name) {
        assertThatThrownBy(() -> disk.create(name, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> disk.directory(name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_name_of_127_characters_is_allowed_and_one_of_128_is_not() throws Exception {
        disk.create("x".repeat(127), 0).close();
        assertThatThrownBy(() -> disk.create("x".repeat(128), 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_lock_is_exclusive_and_its_file_names_the_holder() throws Exception {
        assertThat(disk.lock("LOCK", "n0")).isTrue();
        assertThat(FileDisk.at(directory.resolve("data")).lock("LOCK", "n1")).isFalse();
        assertThat(Files.readString(disk.path().resolve("LOCK")))
                .startsWith("n0")
                .contains("pid " + ProcessHandle.current().pid());
    }

    @Test
    void fsyncs_complete_on_the_lane_in_the_order_of_the_calls() throws Exception {
        BlockingQueue<String> done = new LinkedBlockingQueue<>();
        var clock = new SystemClock();
        try (var loops = new EventLoops(1, clock, 1, _ -> {});
                var one = disk.create("1", 4096);
                var two = disk.create("2", 4096)) {
            var lane = loops.lane("broker-a");
            for (int i = 0; i < 50; i++) {
                var fsynced = fsynced(done, Integer.toString(i), lane);
                switch (i % 4) {
                    case 0 -> one.fsync(lane, fsynced);
                    case 1 -> disk.fsyncNames(lane, fsynced);
                    default -> two.fsync(lane, fsynced);
                }
            }
            var order = new ArrayList<String>();
            for (int i = 0; i < 50; i++) order.add(String.valueOf(done.poll(10, TimeUnit.SECONDS)));
            assertThat(order)
                    .isEqualTo(
                            IntStream.range(0, 50).mapToObj(Integer::toString).toList());
        }
    }

    @Test
    void an_fsync_that_failed_fails_for_ever() throws Exception {
        BlockingQueue<String> done = new LinkedBlockingQueue<>();
        try (var loops = new EventLoops(1, new SystemClock(), 1, _ -> {})) {
            var lane = loops.lane("broker-a");
            var file = disk.create("1", 4096);
            file.close();
            file.fsync(lane, fsynced(done, "first", lane));
            file.fsync(lane, fsynced(done, "second", lane));
            assertThat(List.of(
                            String.valueOf(done.poll(10, TimeUnit.SECONDS)),
                            String.valueOf(done.poll(10, TimeUnit.SECONDS))))
                    .containsExactly("first failed", "second failed");
            assertThatThrownBy(file::fsync).hasMessageContaining("an earlier fsync of file 1 failed");
        }
    }

    private static Fsynced fsynced(BlockingQueue<String> done, String name, EventLoopLane lane) {
        return new Fsynced() {
            @Override
            public void done() {
                done.add(lane.isCurrent() ? name : "off the lane");
            }

            @Override
            public void failed(IOException why) {
                done.add(name + " failed");
            }
        };
    }

    @Test
    void the_disk_reports_its_total_and_usable_bytes() throws Exception {
        assertThat(disk.totalBytes()).isGreaterThan(disk.usableBytes()).isPositive();
    }
}
