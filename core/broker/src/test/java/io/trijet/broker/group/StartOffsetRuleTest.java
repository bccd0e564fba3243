// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.ConsumeFrom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartOffsetRuleTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, true, CONSUME_FROM_LAST_OFFSET, 0",
        "0, 5, true, CONSUME_FROM_LAST_OFFSET, 0",
        "5, 5, false, CONSUME_FROM_TIMESTAMP, 5",
        "5, 9, true, CONSUME_FROM_LAST_OFFSET, 5",
        "5, 9, false, CONSUME_FROM_FIRST_OFFSET, -1",
        "5, 9, false, CONSUME_FROM_LAST_OFFSET, -1"
    })
    void with_a_leader_the_client_picks_the_start_offset_only_if_there_is_a_choice(
            long min, long max, boolean isWhole, ConsumeFrom from, long start) {
        assertThat(StartOffsetRule.decide(new StartOffsetRule.Range(min, max, isWhole), false, true, from))
                .isEqualTo(start < 0 ? new StartOffsetRule.ClientDecides() : new StartOffsetRule.At(start));
        assertThat(StartOffsetRule.decide(new StartOffsetRule.Range(min, max, isWhole), true, true, from))
                .isEqualTo(new StartOffsetRule.ClientDecides());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 5, true, CONSUME_FROM_LAST_OFFSET, At[offset=0]",
        "5, 9, false, CONSUME_FROM_FIRST_OFFSET, At[offset=5]",
        "5, 9, false, CONSUME_FROM_TIMESTAMP, ClientDecides[]",
        "5, 9, false, CONSUME_FROM_LAST_OFFSET, Unknown[]"
    })
    void without_a_leader_a_new_consumer_never_starts_at_the_end_of_a_queue(
            long min, long max, boolean isWhole, ConsumeFrom from, String start) {
        assertThat(StartOffsetRule.decide(new StartOffsetRule.Range(min, max, isWhole), false, false, from))
                .hasToString(start);
    }
}
