// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.DiskPurpose;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DiskPurposeTest {
    private final SimulatedDisk disk = new SimulatedDisk(new World(1));

    @Test
    void each_purpose_leaves_at_least_as_much_as_those_before_it() throws IOException {
        var left = new ArrayList<Long>();
        for (var purpose : DiskPurpose.values()) left.add(purpose.leftBytes(disk));
        assertThat(left).isSorted();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OVERWRITE")
    void a_write_fits_exactly_if_it_leaves_what_its_purpose_must(DiskPurpose purpose) throws IOException {
        disk.limitFreeSpace(purpose.leftBytes(disk) + 1000);
        assertThat(disk.hasRoom(purpose, 1000)).isTrue();
        assertThat(disk.hasRoom(purpose, 1001)).isFalse();
    }

    @Test
    void an_overwrite_needs_space_only_on_a_copy_on_write_file_system() throws IOException {
        disk.limitFreeSpace(0);
        assertThat(disk.hasRoom(DiskPurpose.OVERWRITE, 0)).isTrue();
        disk.copyOnWrite();
        assertThat(disk.hasRoom(DiskPurpose.OVERWRITE, 0)).isFalse();
    }
}
