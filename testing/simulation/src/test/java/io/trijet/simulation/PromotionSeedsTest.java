// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeds in which a `sync` cluster has no leader for so long that the operator promotes with `--accept-data-loss`.
final class PromotionSeedsTest {
    private static final RunOptions OPTIONS = SeedSearch.focused(
                    ReplicationMode.SYNC, Fault.KILL, Fault.ISOLATE, Fault.CUT, Fault.STAY_AWAY, Fault.LIGHT_LOAD)
            .withFaultNanos(60 * RunPlan.SECOND);

    @Test
    @Tag("long")
    void an_operator_accepts_data_loss_after_rejected_promotions() {
        SeedSearch.assertPassUntilMet(
                OPTIONS, 20, Situation.PROMOTED, Situation.PROMOTION_REFUSED, Situation.DATA_LOSS_ACCEPTED);
    }
}
