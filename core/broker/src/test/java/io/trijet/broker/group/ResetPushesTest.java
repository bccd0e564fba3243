// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.body.QueueOffsets;
import io.trijet.protocol.json.Json;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// When a reset is pushed to a consumer that pulls have not moved.
final class ResetPushesTest extends ResetWorld {
    @Test
    void a_consumer_that_does_not_pull_gets_pushes_until_it_has_taken_the_new_offset() {
        reset(1);
        pass(45, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(1);
        assertThat(QueueOffsets.fromJson(Json.read(pushes().getFirst().body())).offsets())
                .containsExactly(Map.entry(QUEUE, 1L));
        pass(60, () -> commit(consumer, 0));
        assertThat(world.leader().count(BrokerMetric.RESETS_PUSHED)).isEqualTo(2);
        replaceLeader();
        pass(15, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(3);

        commit(consumer, 1);
        pass(60, () -> {});
        assertThat(pushes()).hasSize(3);
        assertThat(pull(consumer, 1)).isEqualTo("read to 10");
    }

    @Test
    void pushes_end_if_no_consumer_shows_that_it_has_the_queue() {
        reset(1);
        pass(700, () -> {});
        assertThat(pushes()).hasSize(4);
        pass(20, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(5);
    }

    @Test
    void a_consumer_that_was_moved_gets_a_push_only_if_it_keeps_its_old_offset() {
        reset(10);
        follow(10, 10);
        pass(10, () -> commit(consumer, 0));
        pass(20, () -> {});
        assertThat(pushes()).isEmpty();
        pass(20, () -> commit(consumer, 0));
        assertThat(pushes()).hasSize(1);
    }
}
