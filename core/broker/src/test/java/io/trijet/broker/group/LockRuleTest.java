// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.state.LockAge;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LockRuleTest {
    @ParameterizedTest(name = "absent from {0} ms, may overrun: {1}, led from {2} ms: expires at {3} ms")
    @CsvSource({
        "-1, false, 0, 60000",
        "-1, false, 50000, 75000",
        "0, false, 0, 35000",
        "0, false, 34000, 35000",
        "19000, false, 0, 51000",
        "40000, false, 0, 60000",
        "40000, false, 50000, 72000",
        "0, true, 0, 60000",
    })
    void lock_expiry_depends_on_the_owners_absence_and_the_start_of_leadership(
            long absentMillis, boolean mayOverrun, long ledFromMillis, long expiryMillis) {
        assertThat(LockRule.expiryMillis(new LockAge(0, absentMillis), mayOverrun, ledFromMillis))
                .isEqualTo(expiryMillis);
    }
}
