// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Seeds in which a low limit makes the leader reject most requests as busy.
final class ThrottledSeedsTest {
    private static final String LIMIT = "max-unacknowledged-bytes";

    @ParameterizedTest
    @Tag("long")
    @EnumSource(names = {"VERSION_5", "MIRROR"})
    void every_message_arrives_although_few_appends_fit(Fault workload) {
        var options = SeedSearch.focused(ReplicationMode.RAFT, workload, Fault.LOW_LIMITS, Fault.KILL)
                .withOnlySizes(Set.of(LIMIT));
        SeedSearch.assertPassWithReduced(options, LIMIT, 3);
    }
}
