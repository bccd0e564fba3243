// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds in which a node shuts down while requests are waiting.
final class ShutdownSeedsTest {
    @Test
    @Tag("long")
    void no_waiting_request_reads_the_closed_log() {
        var options = SeedSearch.focused(ReplicationMode.RAFT, Fault.LEAVE, Fault.LOOPS, Fault.KILL);
        SeedSearch.assertPassUntilMet(options, 10, Situation.LEFT, Situation.LOOP_STALLED);
    }
}
