// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.protocol.Request;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.shard.state.QueueDeliveries;
import java.util.Collection;
import java.util.random.RandomGenerator;

/// Decides the order in which a pop visits the queues of a topic whose queues represent priorities (RocketMQ:
/// `PopMessageProcessor`, `priority.factor`). Pure.
final class PriorityRule {
    /// The maximum time that a redelivery waits behind new messages.
    static final long MAX_OVERDUE_MILLIS = 30_000;

    private static final int PERCENT = 100;

    private PriorityRule() {}

    /// Returns true if this pop visits the highest-priority queue first. Other pops start at any queue, so that low
    /// priorities do not starve.
    static boolean isByPriority(Request.Pop pop, TopicConfig topic, GroupConfig group, RandomGenerator chance) {
        if (!topic.hasPriorities() || pop.ordered() || pop.queueId() >= 0) return false;
        return chance.nextInt(PERCENT) < GroupSettings.PRIORITY_FACTOR.valueIn(group);
    }

    /// Returns true if a redelivery has waited so long that redeliveries take precedence over new messages.
    static boolean isOverdue(Collection<QueueDeliveries> given, long nowMillis) {
        return given.stream().anyMatch(each -> PopRules.isAnyExpired(each, nowMillis - MAX_OVERDUE_MILLIS));
    }
}
