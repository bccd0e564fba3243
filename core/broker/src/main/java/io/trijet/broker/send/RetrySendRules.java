// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.protocol.Permission;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.shard.timer.DelayRules;
import org.jspecify.annotations.Nullable;

/// Decides whether a message that is sent to a retry topic is retried or dead-lettered, and when. Pure.
///
/// Its content is not validated: a consumer returns the message as it received it, including the broker's properties.
final class RetrySendRules {
    private RetrySendRules() {}

    /// The consumer group of the retry topic. `deadLetters` is null until it has a dead-letter topic.
    record Group(GroupConfig config, @Nullable TopicConfig deadLetters, boolean isCreated, boolean isConsumedInOrder) {}

    /// Decides on a send. `group` is null if there is no such group.
    static Decision decide(Request.Send send, SendRules.Facts facts, @Nullable Group group) {
        var early = SendRules.earlyRejection(send, facts);
        if (early != null) return early;
        if (group == null)
            return new Decision.Reject(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "no consumer group for retry topic " + send.topic());
        var target = target(send, facts, group);
        if (!(target instanceof Decision.Accept accept)) return target;
        var unwritable = SendRules.queueRejection(accept);
        if (unwritable != null) return unwritable;
        if (send.isBatch())
            return new Decision.Reject(ResponseCode.MESSAGE_ILLEGAL, "a batch cannot be sent to a retry topic");
        return schedule(send, accept, facts, group.config);
    }

    private static Decision target(Request.Send send, SendRules.Facts facts, Group group) {
        int max = send.maxReconsumeTimes().orElse(group.config.maxRetries());
        // An ordered consumer sends a message here only after its last attempt; older clients do not indicate that.
        boolean isGivenUp = group.isConsumedInOrder && !RedriveGuard.isRedrive(send);
        if (send.reconsumeTimes() > max || isGivenUp) return deadLetterTarget(group, facts);
        if (facts.topic() != null) return new Decision.Accept(facts.topic(), false, send.queueId());
        var topic = TopicConfig.of(send.topic(), Math.max(1, group.config.retryQueues()), Permission.READ_WRITE);
        return SendRules.newTopic(topic, send.queueId(), facts);
    }

    /// Selects the dead-letter topic. That of a created group is exempt from `max-topics`, because a rejected dead
    /// letter blocks an ordered queue, and the number of such groups has its own limit.
    private static Decision deadLetterTarget(Group group, SendRules.Facts facts) {
        if (group.deadLetters != null) return new Decision.Accept(group.deadLetters, false, -1);
        var topic = TopicConfig.of(Names.deadLetterTopic(group.config.name()), 1, Permission.READ_WRITE);
        return group.isCreated ? new Decision.Accept(topic, true, -1) : SendRules.newTopic(topic, -1, facts);
    }

    /// Decides when the message is delivered. Dead letters and their redriven copies are not delayed.
    private static Decision schedule(
            Request.Send send, Decision.Accept accept, SendRules.Facts facts, GroupConfig group) {
        boolean waits = facts.tooNew() == null
                && !Names.isDeadLetterTopic(accept.topic().name())
                && !RedriveGuard.isRedrive(send);
        if (!waits) return accept;
        return accept.at(
                DelayRules.retry(send.properties(), send.reconsumeTimes(), group, facts.delays(), facts.nowMillis()));
    }
}
