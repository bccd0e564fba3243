// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class DuplicatedValueTest {
    private static final int COPY = 4096;
    private static final int STORED_BYTES = 23;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static SimulatedDisk disk() {
        return new SimulatedDisk(new World(1));
    }

    private static void write(SimulatedDisk disk, String... values) throws IOException {
        var value = DuplicatedValue.open(disk, "v");
        for (var each : values) value.write(bytes(each));
    }

    private static String read(SimulatedDisk disk) throws IOException {
        return new String(DuplicatedValue.open(disk, "v").value().orElseThrow(), StandardCharsets.UTF_8);
    }

    @Test
    void the_last_value_survives_a_power_cut() throws IOException {
        var disk = disk();
        assertThat(DuplicatedValue.open(disk, "v").value()).isEmpty();
        write(disk, "one", "two", "six");
        disk.losePower();
        assertThat(read(disk)).isEqualTo("six");
    }

    @Test
    void an_unreadable_copy_of_the_value_is_rewritten_from_the_other_copy() throws IOException {
        for (int sector : new int[] {0, 4096}) {
            var disk = disk();
            write(disk, "one", "two");
            disk.makeUnreadable("v", sector);
            assertThat(read(disk)).isEqualTo("two");
            disk.makeUnreadable("v", 4096 - sector);
            assertThat(read(disk)).isEqualTo("two");
        }
    }

    @Test
    void a_power_cut_during_a_write_leaves_the_old_or_the_new_value() throws IOException {
        int olds = 0;
        int news = 0;
        for (int seed = 0; seed < 200; seed++) {
            var disk = new SimulatedDisk(new World(seed));
            write(disk, "one", "two");
            var value = DuplicatedValue.open(disk, "v");
            disk.faults().crashAtCall(seed % 4, disk::losePower);
            assertThatThrownBy(() -> value.write(bytes("six"))).isInstanceOf(NodeDied.class);
            disk.revive();
            if (read(disk).equals("two")) olds++;
            else if (read(disk).equals("six")) news++;
            // Whatever it left behind, the next value is stored as well.
            write(disk, "ten");
            disk.losePower();
            assertThat(read(disk)).as("seed %d", seed).isEqualTo("ten");
        }
        assertThat(olds + news).isEqualTo(200);
        assertThat(olds).isPositive();
        assertThat(news).isPositive();
    }

    @Test
    void a_value_read_at_startup_survives_a_later_power_cut() throws IOException {
        int news = 0;
        for (int seed = 0; seed < 200; seed++) {
            var disk = new SimulatedDisk(new World(seed));
            write(disk, "one", "two");
            var value = DuplicatedValue.open(disk, "v");
            disk.faults().crashAtCall(seed % 4, disk::kill);
            assertThatThrownBy(() -> value.write(bytes("six"))).isInstanceOf(NodeDied.class);
            disk.revive();
            var decidedBy = read(disk);
            if (decidedBy.equals("six")) news++;
            disk.losePower();
            assertThat(read(disk)).as("seed %d", seed).isEqualTo(decidedBy);
        }
        assertThat(news).isPositive();
    }

    @Test
    void one_damaged_copy_is_tolerated_and_two_are_an_error() throws IOException {
        var disk = disk();
        write(disk, "one", "two");
        for (int bit = 0; bit < STORED_BYTES * 8; bit++) {
            for (int copy = 0; copy < 2; copy++) {
                disk.rot("v", copy * COPY + bit / 8, bit % 8);
                assertThat(read(disk)).as("bit %d of copy %d", bit, copy).isEqualTo("two");
            }
        }
        disk.rot("v", 20, 0);
        disk.rot("v", COPY + 20, 0);
        assertThatThrownBy(() -> read(disk)).hasMessageContaining("file v is damaged");
    }

    @Test
    void a_write_after_damage_overwrites_the_intact_copy_last() throws IOException {
        for (int copy = 0; copy < 2; copy++) {
            var disk = disk();
            write(disk, "one", "two");
            disk.rot("v", copy * COPY + 20, 0);
            disk.faults().crashAtCall(0, disk::losePower);
            assertThatThrownBy(() -> write(disk, "six")).isInstanceOf(NodeDied.class);
            disk.revive();
            assertThat(read(disk)).isIn("two", "six");
        }
    }

    @Test
    void on_a_full_disk_a_value_can_be_changed() throws IOException {
        var disk = disk();
        write(disk, "one");
        disk.limitFreeSpace(0);
        write(disk, "two");
        assertThat(read(disk)).isEqualTo("two");
    }

    @Test
    void a_value_in_the_single_copy_format_is_read_and_migrated() throws IOException {
        var disk = disk();
        new StoredValue(disk, "v").write(bytes("old"));
        assertThat(read(disk)).isEqualTo("old");
        write(disk, "new");
        disk.losePower();
        assertThat(read(disk)).isEqualTo("new");
    }

    @Test
    void a_value_of_the_maximum_size_is_accepted_and_a_longer_one_rejected() throws IOException {
        var disk = disk();
        write(disk, "x".repeat(DuplicatedValue.MAX_BYTES));
        assertThat(read(disk)).hasSize(DuplicatedValue.MAX_BYTES);
        assertThatThrownBy(() -> write(disk, "x".repeat(DuplicatedValue.MAX_BYTES + 1)))
                .hasMessageContaining("exceed the maximum of 4076");
    }
}
