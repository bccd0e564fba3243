// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryClusterTest {
    @TempDir
    private Path directory;

    @Test
    void choosing_a_location_creates_no_directory_yet() throws ClusterException {
        var place = TemporaryCluster.place(directory.resolve("others"), "trijet-test-");
        assertThat(directory).isEmptyDirectory();
        TemporaryCluster.create(place);
        assertThat(place).isEmptyDirectory().hasParent(directory.resolve("others"));
        assertThat(TemporaryCluster.place(directory, "trijet-test-")).isNotEqualTo(place);
    }
}
