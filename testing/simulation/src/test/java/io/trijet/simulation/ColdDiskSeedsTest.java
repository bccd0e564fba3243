// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Seeds in which a cold disk and a tiny size together make a node very slow.
final class ColdDiskSeedsTest {
    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "1102834, Indexer.READ_AHEAD_BYTES",
        "1102028, RecordScan.WINDOW_BYTES",
        "1302333, EndTransactionHandler.MAX_WAITING",
        "2404461, KeptCache.MAX_EXTENTS"
    })
    void the_node_catches_up_once_the_faults_end(long seed, String reducedSize) {
        var result = SimulationRun.of(
                seed,
                RunOptions.of(Optional.empty(), Main.FAULT_SECONDS * RunPlan.SECOND)
                        .without(Fault.EVERYDAY)
                        .without(Fault.NEW_GROUPS));

        assertThat(result.plan().faults()).contains(Fault.COLD_DISK);
        assertThat(result.reducedSizes()).containsKey(reducedSize);
        assertThat(result.violations()).isEmpty();
    }
}
