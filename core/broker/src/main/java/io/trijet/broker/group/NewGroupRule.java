// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.shard.state.Catalog;
import java.util.Collection;

/// Decides the settings of a group that its first version 5 consumer creates. Pure.
///
/// Such a client cannot ask for order; it learns it from its group. So a group that subscribes only to FIFO topics is
/// ordered. One that also has other topics is not, because order would hold those up behind every failed message.
public final class NewGroupRule {
    private static final JsonObject ORDERED =
            JsonObject.builder().put("consumeMessageOrderly", true).build();

    private NewGroupRule() {}

    /// The group's settings if it exists, or else those that a consumer of these topics gives it.
    public static GroupConfig settings(Catalog catalog, String group, Collection<String> topics) {
        var whole = catalog.whole();
        var known = whole.group(group);
        if (known != null) return known;
        boolean isOrdered = !topics.isEmpty()
                && topics.stream().map(whole::topic).allMatch(topic -> topic != null && topic.isFifo());
        return settings(group, isOrdered);
    }

    static GroupConfig settings(String group, boolean isOrdered) {
        return isOrdered ? GroupConfig.named(group).with(ORDERED) : GroupConfig.named(group);
    }
}
