// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.world.RecordingMeter;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExcessesTest {
    private final Excesses excesses = new Excesses(new RecordingMeter(), 0);

    private static Payers.Excess excess(String client) {
        var limits = new QuotaTable.Limits(Map.of(QuotaKind.MESSAGES_IN, 1L));
        var payer = new Payers.Payer(new SettingScope(Kind.CLIENT, client), limits, new Usage(0));
        return new Payers.Excess(payer, QuotaKind.MESSAGES_IN, 1, null);
    }

    @Test
    void one_more_than_can_be_told_apart_has_to_wait_until_another_was_quiet_for_an_hour() {
        for (int i = 0; i < Excesses.MOST; i++) excesses.slowed(excess("c" + i), 0);
        excesses.slowed(excess("new"), 0);
        assertThat(excesses.all())
                .hasSize(Excesses.MOST)
                .noneMatch(total -> total.who().name().equals("new"));

        excesses.refused(excess("c7"), Excesses.QUIET_NANOS / 2);
        excesses.slowed(excess("new"), Excesses.QUIET_NANOS);

        assertThat(excesses.all())
                .containsExactly(
                        new Excesses.Total(new SettingScope(Kind.CLIENT, "c7"), QuotaKind.MESSAGES_IN, 1, 1),
                        new Excesses.Total(new SettingScope(Kind.CLIENT, "new"), QuotaKind.MESSAGES_IN, 1, 0));
    }
}
