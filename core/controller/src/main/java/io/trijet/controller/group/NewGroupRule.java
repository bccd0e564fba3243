// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.group;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.shard.state.Catalog;

/// Decides whether a consumer creates its group, and with which settings a version 5 consumer does. Pure.
///
/// Such a client cannot ask for order; it learns it from its group. So a group that subscribes only to FIFO topics is
/// ordered. One that also has other topics is not, because order would hold those up behind every failed message.
public final class NewGroupRule {
    private static final JsonObject ORDERED =
            JsonObject.builder().put("consumeMessageOrderly", true).build();

    private NewGroupRule() {}

    public static boolean wantsOrder(Catalog catalog, ConsumerRegistration consumer) {
        var whole = catalog.whole();
        return !consumer.subscriptions().isEmpty()
                && consumer.subscriptions().stream()
                        .map(subscription -> whole.topic(subscription.topic()))
                        .allMatch(topic -> topic != null && topic.isFifo());
    }

    /// Whether consumers may create so many groups, each with its retry topic.
    public static boolean mayCreate(NodeConfig config, Catalog catalog, int count) {
        return config.settings().creation().groups()
                && catalog.groupCount() + count <= config.limits().count(Limit.MAX_SUBSCRIPTION_GROUPS)
                && catalog.topicCount() + count <= config.limits().count(Limit.MAX_TOPICS);
    }

    public static GroupConfig settings(String group, boolean isOrdered) {
        return isOrdered ? GroupConfig.named(group).with(ORDERED) : GroupConfig.named(group);
    }
}
