// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.NodeActivity;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.world.RecordingMeter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuotaViolationsTest {
    private final QuotaViolations violations = new QuotaViolations(new RecordingMeter(), 0);

    private static QuotaEntities.Violation violation(String client) {
        var limits = new QuotaTable.Limits(Map.of(QuotaKind.MESSAGES_IN, 1L));
        var entity = new QuotaEntities.Entity(new SettingScope(Kind.CLIENT, client), limits, new Usage(0));
        return new QuotaEntities.Violation(entity, QuotaKind.MESSAGES_IN, 1, null);
    }

    @Test
    void a_full_table_admits_a_new_entity_only_after_another_was_quiet_for_an_hour() {
        for (int i = 0; i < QuotaViolations.MAX; i++) violations.slowed(violation("c" + i), 0);
        violations.slowed(violation("new"), 0);
        assertThat(violations.all())
                .hasSize(QuotaViolations.MAX)
                .noneMatch(total -> total.who().name().equals("new"));

        violations.rejected(violation("c7"), QuotaViolations.QUIET_NANOS / 2);
        violations.slowed(violation("new"), QuotaViolations.QUIET_NANOS);

        assertThat(violations.all())
                .containsExactly(
                        new QuotaViolations.Total(new SettingScope(Kind.CLIENT, "c7"), QuotaKind.MESSAGES_IN, 1, 1),
                        new QuotaViolations.Total(new SettingScope(Kind.CLIENT, "new"), QuotaKind.MESSAGES_IN, 1, 0));
    }

    @Test
    void up_to_twenty_groups_that_waited_in_the_last_minute_are_named() {
        var entity = violation("c").entity();
        for (int second = 10; second <= 30; second++)
            violations.slowed(
                    new QuotaEntities.Violation(entity, QuotaKind.MESSAGES_IN, 1, "g" + second),
                    second * RateLimit.SECOND);
        assertThat(violations.recent(30 * RateLimit.SECOND).getFirst().groups())
                .hasSize(20)
                .doesNotContain("g30");

        violations.slowed(new QuotaEntities.Violation(entity, QuotaKind.MESSAGES_IN, 1, "late"), 70 * RateLimit.SECOND);
        assertThat(violations.recent(88 * RateLimit.SECOND))
                .containsExactly(new NodeActivity.Throttled(
                        "client:c", QuotaKind.MESSAGES_IN.option(), "1/s", List.of("g29", "late")));
        assertThat(violations.recent(130 * RateLimit.SECOND)).isEmpty();
    }
}
