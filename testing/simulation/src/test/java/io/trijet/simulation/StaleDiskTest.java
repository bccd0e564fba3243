// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StaleDiskTest {
    @Test
    @Tag("long")
    void sync_members_are_rolled_back_while_others_install_snapshots() {
        var options = SeedSearch.focused(ReplicationMode.SYNC, Fault.OLD_COPY, Fault.STAY_AWAY, Fault.PROMOTE);
        SeedSearch.assertPassUntilMet(options, 10, Situation.OLDER_COPY_RESTORED, Situation.RE_SEEDED);
    }
}
