// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

/// Consumer groups that are used without having been created.
final class ImpliedGroupsTest {
    @Test
    void no_offset_is_stored_under_a_name_that_is_too_long_for_a_group() {
        var world = ConsumerWorld.single();
        world.createTopic("T", 1);

        assertThat(commit(world, "g".repeat(120))).isZero();
        assertThat(commit(world, "g".repeat(121))).isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
    }

    private static int commit(ConsumerWorld world, String group) {
        var fields = Fields.of("consumerGroup", group, "topic", "T", "queueId", "0", "commitOffset", "0");
        return world.ask(world.leader(), world.connect(), RequestCode.UPDATE_CONSUMER_OFFSET, fields)
                .code();
    }
}
