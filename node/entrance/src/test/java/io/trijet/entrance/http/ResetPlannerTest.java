// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.OffsetReset;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.MessageQueue;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResetPlannerTest {
    private static final MessageQueue QUEUE = new MessageQueue("T", "broker-a", 0);

    @ParameterizedTest
    @CsvSource({
        // consumed, first kept, wanted; to, skipped, repeated. The queue ends at 100.
        "40, 0, 100, 100, 60, 0",
        "40, 0, 999, 100, 60, 0",
        "40, 10, 0, 10, 0, 30",
        "40, 70, 100, 100, 30, 0",
        "40, 70, 0, 70, 0, 0",
    })
    void a_reset_plan_counts_only_messages_that_the_queue_still_has(
            long consumed, long first, long wanted, long to, long skipped, long repeated) {
        assertThat(ResetPlanner.of(
                        QUEUE,
                        new ConsumeStats.Progress(100, consumed, consumed, 0),
                        first,
                        wanted,
                        _ -> Optional.empty()))
                .isEqualTo(new OffsetReset.QueueReset("T", "broker-a", 0, consumed, to, skipped, repeated));
    }

    @Test
    void a_retry_queue_is_reset_only_if_its_topic_is_named() {
        var retries = new MessageQueue("%RETRY%g", "broker-a", 0);
        assertThat(List.of(QUEUE, retries))
                .filteredOn(new ResetPlanner.Queues(Optional.empty(), Optional.empty(), OptionalInt.empty())::has)
                .containsExactly(QUEUE);
        assertThat(List.of(QUEUE, retries))
                .filteredOn(new ResetPlanner.Queues(Optional.of("%RETRY%g"), Optional.empty(), OptionalInt.of(0))::has)
                .containsExactly(retries);
    }
}
