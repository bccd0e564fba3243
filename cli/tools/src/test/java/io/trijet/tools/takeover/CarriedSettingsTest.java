// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CarriedSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "autoCreateTopicEnable, false, true, CARRIED",
        "transactionCheckMax, 5, 15, CARRIED",
        "transactionCheckMax, 5, 30, IF_REPLACING",
        "fileReservedTime, 168, 72, CARRIED",
        "fileReservedTime, 48, 72, BY_HAND",
        "maxTransferCountOnMessageInMemory, 1000, 32, BY_HAND",
        "maxMessageSize, 8388608, 4194304, BY_HAND",
        "messageDelayLevel, 1s 1m, 1s 61s, BY_HAND",
        "messageDelayLevel, nonsense, 1s, BY_HAND"
    })
    void a_difference_is_carried_over_unless_somebody_has_to_decide(
            String name, String there, String here, CarriedSettings.Remedy remedy) {
        assertThat(CarriedSettings.between(List.of(Map.of(name, there)), Map.of(name, here)))
                .singleElement()
                .satisfies(difference -> {
                    assertThat(difference.remedy()).isEqualTo(remedy);
                    assertThat(difference.why()).startsWith(there + " there, " + here + " here");
                });
    }

    @Test
    void the_same_delays_in_other_units_and_what_an_old_version_lacks_are_no_difference() {
        assertThat(CarriedSettings.between(
                        List.of(Map.of("messageDelayLevel", "1s 1m 2h")),
                        Map.of("messageDelayLevel", "1s 60s 7200s", "timerMaxDelaySec", "5")))
                .isEmpty();
    }

    @Test
    void old_brokers_that_disagree_leave_the_choice_to_the_operator() {
        var old = List.of(Map.of("autoCreateTopicEnable", "true"), Map.of("autoCreateTopicEnable", "false"));
        assertThat(CarriedSettings.between(old, Map.of()))
                .extracting(CarriedSettings.Difference::remedy)
                .containsExactly(CarriedSettings.Remedy.BY_HAND);
    }
}
