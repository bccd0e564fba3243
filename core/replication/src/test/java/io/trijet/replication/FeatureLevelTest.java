// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The file that caches the cluster's feature level.
final class FeatureLevelTest {
    @Test
    void a_level_applies_on_a_full_disk_and_is_stored_once_there_is_room() throws IOException {
        var disk = new SimulatedDisk(new World(1));
        var level = FeatureLevel.open(disk);
        disk.limitFreeSpace(0);
        level.raise(FeatureLevel.NEWEST);
        assertThat(level.current()).isEqualTo(FeatureLevel.NEWEST);

        disk.restoreFreeSpace();
        level.raise(FeatureLevel.NEWEST);
        assertThat(FeatureLevel.open(disk).current()).isEqualTo(FeatureLevel.NEWEST);
    }
}
