// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowVerdictTest {
    private final SlowVerdict verdict = new SlowVerdict();

    private void read(long diskMillis) {
        var peer = new SlowRule.Peer(100_000, 1_000_000, 1_000_000);
        var reading = SlowRule.read(new SlowRule.Facts(diskMillis * 1_000_000, 0, List.of(peer, peer), 3));
        for (int i = 0; i < SlowVerdict.READINGS_IN_A_ROW; i++) verdict.next(reading, false, 0);
    }

    @Test
    void switching_the_rule_off_lets_a_slow_node_lead_and_forgives_its_relapses() {
        read(2_000);
        assertThat(verdict.state()).isEqualTo(SlowVerdict.State.SLOW);
        verdict.forget();
        assertThat(verdict.state()).isEqualTo(SlowVerdict.State.FIT);

        read(2_000);
        read(1);
        assertThat(verdict.state()).isEqualTo(SlowVerdict.State.RESTING);
        assertThat(verdict.coolDownLeftNanos(0)).isEqualTo(SlowVerdict.FIRST_COOL_DOWN_NANOS);
    }
}
