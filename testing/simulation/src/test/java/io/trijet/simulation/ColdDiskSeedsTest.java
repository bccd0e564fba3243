// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Seeds in which a cold disk and a tiny size together make a node very slow.
final class ColdDiskSeedsTest {
    @ParameterizedTest
    @Tag("long")
    @ValueSource(
            strings = {
                "Indexer.READ_AHEAD_BYTES",
                "RecordScan.WINDOW_BYTES",
                "EndTransactionHandler.MAX_WAITING",
                "KeptCache.MAX_EXTENTS"
            })
    void the_node_catches_up_once_the_faults_end(String size) {
        var options = SeedSearch.focused(ReplicationMode.ASYNC, Fault.COLD_DISK, Fault.SMALL_SIZES, Fault.KILL)
                .withOnlySizes(Set.of(size, "Indexer.MAX_BACKLOG_BYTES"));
        SeedSearch.assertPassWithReduced(options, size, 3);
    }
}
