// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class DataDirectoryTest {
    private static final DataDirectory.Identity IDENTITY =
            new DataDirectory.Identity("4f1c", "n0", 0xF00D_0000_0000_0001L, "sync", 4096, List.of("a", "b"));

    private final SimulatedDisk disk = new SimulatedDisk(new World(1));

    @Test
    void the_identity_of_a_formatted_directory_survives_a_power_cut() throws IOException {
        assertThat(DataDirectory.identity(disk)).isEmpty();
        DataDirectory.format(disk, IDENTITY);
        disk.losePower();
        assertThat(DataDirectory.identity(disk)).contains(IDENTITY);
        assertThat(DataDirectory.take(disk, IDENTITY, "pid 1")).isEqualTo(IDENTITY);
    }

    /// Later values are written in place, which does not fsync the directory.
    @Test
    void a_file_whose_creator_crashed_is_durable_for_the_next_process() throws IOException {
        for (int seed = 0; seed < 40; seed++) {
            var root = new SimulatedDisk(new World(seed));
            DataDirectory.format(root, IDENTITY);
            DataDirectory.shard(root, 0);
            var memory = DataDirectory.shard(root, 1).directory("replication");
            root.faults().crashAtCall(0, root::kill);
            assertThatThrownBy(() -> DuplicatedValue.open(memory, "term").write(new byte[] {1}))
                    .isInstanceOf(NodeDied.class);
            root.revive();

            DataDirectory.take(root, IDENTITY, "pid 2");
            DuplicatedValue.open(memory, "term").write(new byte[] {2});
            root.losePower();

            assertThat(DuplicatedValue.open(memory, "term").value().orElse(new byte[0]))
                    .containsExactly(2);
        }
    }

    @Test
    void the_version_file_holds_the_identity_as_plain_text() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        assertThat(text())
                .startsWith(
                        "format=1\ncluster-id=4f1c\nnode=n0\nincarnation=f00d000000000001\nmode=sync\nsegment-bytes=4096\ngroups=a,b\nchecksum=");
    }

    @Test
    void a_formatted_directory_is_not_formatted_again() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        assertThatThrownBy(() -> DataDirectory.format(disk, IDENTITY)).hasMessageContaining("already formatted");
    }

    @Test
    void a_directory_with_another_identity_is_rejected_and_the_mismatch_is_named() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        rejected(
                new DataDirectory.Identity("ffff", "n0", 1, "sync", 4096, List.of("a", "b")),
                "formatted for cluster id 4f1c");
        rejected(new DataDirectory.Identity("4f1c", "n1", 1, "sync", 4096, List.of("a", "b")), "formatted for node n0");
        rejected(
                new DataDirectory.Identity("4f1c", "n0", 1, "async", 4096, List.of("a", "b")),
                "formatted for mode sync");
        rejected(
                new DataDirectory.Identity("4f1c", "n0", 1, "sync", 8192, List.of("a", "b")),
                "formatted for segment size 4096");
        rejected(
                new DataDirectory.Identity("4f1c", "n0", 1, "sync", 4096, List.of("b", "a")),
                "formatted for groups a,b");
        rejected(new DataDirectory.Identity("4f1c", "n0", 1, "sync", 4096, List.of("a")), "formatted for groups a,b");
        disk.kill();
        var anyCluster = new DataDirectory.Identity("", "n0", 0, "sync", 4096, List.of("a", "b"));
        assertThat(DataDirectory.take(disk, anyCluster, "pid 1")).isEqualTo(IDENTITY);
    }

    @Test
    void a_directory_may_lack_newly_added_shards_until_it_is_grown() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        var grown = new DataDirectory.Identity("4f1c", "n0", 0, "sync", 4096, List.of("a", "b", "c", "d"));
        rejected(grown, "'trijet broker add'");
        disk.kill();
        assertThatThrownBy(() -> DataDirectory.take(disk, grown, List.of("c"), "pid 1"))
                .hasMessageContaining("formatted for groups a,b");
        disk.kill();
        var found = DataDirectory.take(disk, grown, List.of("c", "d"), "pid 1");
        assertThat(found).isEqualTo(IDENTITY);
        DataDirectory.grow(disk, found, grown.shards());
        disk.losePower();
        assertThat(DataDirectory.take(disk, grown, "pid 1").directoryId()).isEqualTo(IDENTITY.directoryId());
    }

    private void rejected(DataDirectory.Identity expected, String why) {
        disk.kill();
        assertThatThrownBy(() -> DataDirectory.take(disk, expected, "pid 1"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(why)
                .hasMessageContaining("--fresh");
    }

    @Test
    void a_version_file_without_a_shard_list_matches_any_single_shard() throws IOException {
        DataDirectory.format(disk, new DataDirectory.Identity("4f1c", "n0", 7, "sync", 4096, List.of("a")));
        var text = text();
        write(text.substring(0, text.indexOf("groups=")));

        var one = new DataDirectory.Identity("4f1c", "n0", 0, "sync", 4096, List.of("any"));
        assertThat(DataDirectory.take(disk, one, "pid 1").shards()).isEmpty();
        rejected(IDENTITY, "formatted for groups");
    }

    /// Found by fuzzing, which had the right checksum of a wrong text.
    @Test
    void invalid_values_in_the_version_file_are_rejected() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        var text = text();
        var body = text.substring(0, text.indexOf("checksum="));
        for (var wrong : List.of("node=n\t0", "incarnation=x", "segment-bytes=")) {
            String key = wrong.substring(0, wrong.indexOf('=') + 1);
            write(body.replaceFirst(key + ".*", wrong));
            assertThatThrownBy(() -> DataDirectory.identity(disk))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("VERSION in the data directory is invalid");
        }
    }

    private String text() throws IOException {
        return new String(disk.bytes(DataDirectory.VERSION), StandardCharsets.UTF_8);
    }

    /// With the checksum that belongs to it.
    private void write(String body) throws IOException {
        var crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        var whole = body + "checksum=" + Long.toHexString(crc.getValue()) + "\n";
        disk.replace(DataDirectory.VERSION, MemorySegment.ofArray(whole.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void an_unformatted_directory_is_rejected() {
        assertThatThrownBy(() -> DataDirectory.take(disk, IDENTITY, "pid 1")).hasMessageContaining("not formatted");
    }

    @Test
    void a_directory_in_use_is_rejected() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        disk.lockElsewhere(true);
        assertThatThrownBy(() -> DataDirectory.take(disk, IDENTITY, "pid 1"))
                .hasMessageContaining("in use by another process");
    }

    @Test
    void a_damaged_file_and_another_format_are_distinguished() throws IOException {
        DataDirectory.format(disk, IDENTITY);
        disk.rot(DataDirectory.VERSION, 25, 2);
        assertThatThrownBy(() -> DataDirectory.identity(disk))
                .hasMessageContaining("VERSION in the data directory is damaged");
        disk.replace(DataDirectory.VERSION, MemorySegment.ofArray("format=2\n".getBytes(StandardCharsets.UTF_8)));
        assertThatThrownBy(() -> DataDirectory.identity(disk))
                .hasMessageContaining("has format 2, but this version reads format 1");
    }
}
