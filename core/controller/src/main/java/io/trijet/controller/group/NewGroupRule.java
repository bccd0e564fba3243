// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.group;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.shard.state.Catalog;

/// Decides whether a consumer may auto-create its group, and which settings the group of a version 5 consumer gets.
/// Pure.
///
/// A version 5 client cannot request ordered consumption; its group's config determines that. So a group that
/// subscribes only to FIFO topics is ordered. One that also has other topics is not, because every failed message would
/// block those topics too.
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

    /// Returns whether consumers may auto-create `count` more groups, each with its retry topic.
    public static boolean mayCreate(NodeConfig config, Catalog catalog, int count) {
        return config.settings().creation().groups()
                && catalog.groupCount() + count <= config.limits().count(Limit.MAX_SUBSCRIPTION_GROUPS)
                && catalog.topicCount() + count <= config.limits().count(Limit.MAX_TOPICS);
    }

    public static GroupConfig settings(String group, boolean isOrdered) {
        return isOrdered ? GroupConfig.named(group).with(ORDERED) : GroupConfig.named(group);
    }
}
