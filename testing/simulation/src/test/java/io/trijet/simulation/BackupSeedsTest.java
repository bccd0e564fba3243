// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds in which backups, restores, retention and a second cluster meet in the archive, with nothing else to slow the
/// load down.
final class BackupSeedsTest {
    @Test
    @Tag("long")
    void restored_and_second_clusters_serve_what_they_owe_and_delete_only_their_own() {
        var options = RunOptions.of(Optional.of(ReplicationMode.RAFT), 6 * RunPlan.SECOND)
                .withNodes(1);
        SeedSearch.assertPassUntilMet(
                SeedSearch.only(options, Fault.BACKUP, Fault.SECOND_CLUSTER, Fault.LIGHT_LOAD),
                6,
                Situation.RESTORED_WITH_KEPT,
                Situation.MESSAGES_ARCHIVED);
    }
}
