// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

/// The invisible times that a pop may ask for.
final class InvisibleTimeTest {
    @Test
    void a_time_outside_of_the_limits_is_rejected_and_hides_nothing() {
        var world = ConsumerWorld.single();
        world.send("T", 0, "m");
        var consumer = new PoppingClient(world, "g");

        for (long millis : new long[] {0, PopRules.MAX_INVISIBLE_MILLIS + 1}) {
            var answer = consumer.pop(consumer.request("T").add("invisibleTime", millis));
            assertThat(answer.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
            assertThat(answer.remark()).endsWith("was " + millis);
        }

        var longest = consumer.request("T").add("invisibleTime", PopRules.MAX_INVISIBLE_MILLIS);
        assertThat(ConsumerWorld.bodies(consumer.pop(longest))).containsExactly("m");
    }
}
