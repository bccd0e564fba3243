// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.AutoCreation;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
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

    @Test
    void without_automatic_creation_a_consumer_joins_its_group_only_once_that_exists() {
        var world = ConsumerWorld.configured(
                ReplicationMode.SINGLE, 1, settings -> settings.with(new AutoCreation(true, false, 4)));
        var line = world.connect();
        var group = Fields.of("consumerGroup", "g");

        assertThat(world.heartbeat(world.leader(), line, "c1", "g", "T", "*").code())
                .isZero();
        assertThat(world.ask(world.leader(), line, RequestCode.GET_CONSUMER_LIST_BY_GROUP, group)
                        .remark())
                .contains("no consumer");

        world.ask(
                world.leader(),
                line,
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                Fields.NONE,
                GroupConfig.named("g").encode());
        world.heartbeat(world.leader(), line, "c1", "g", "T", "*");
        assertThat(ConsumerWorld.text(world.ask(world.leader(), line, RequestCode.GET_CONSUMER_LIST_BY_GROUP, group)
                        .body()))
                .contains("c1");
    }

    @Test
    void a_retry_topic_has_the_same_route_before_and_after_the_heartbeat_that_creates_it() {
        var world = ConsumerWorld.single();
        var line = world.connect();
        var topic = Fields.of("topic", Names.retryTopic("g"));
        var before = world.ask(world.leader(), line, RequestCode.GET_ROUTEINFO_BY_TOPIC, topic);

        world.heartbeat(world.leader(), line, "c1", "g", "T", "*");

        var after = world.ask(world.leader(), line, RequestCode.GET_ROUTEINFO_BY_TOPIC, topic);
        assertThat(before.code()).isZero();
        assertThat(ConsumerWorld.text(before.body())).isEqualTo(ConsumerWorld.text(after.body()));
    }
}
