// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.protocol.CloseDetection;
import io.trijet.protocol.Permission;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.ReplyFormat;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Language;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Decides whether a pull may be served, and by which subscription it is filtered, before its offset is
/// checked (RocketMQ: `PullMessageProcessor.processRequest`). `PopRules` applies the same checks to pops.
public sealed interface PullAdmission {
    /// The pull may be served. `filter` is present for an SQL subscription.
    record Admitted(Subscription subscription, Optional<SqlFilter> filter) implements PullAdmission {}

    record Rejected(int code, String why) implements PullAdmission {}

    /// The metadata against which a pull is validated. `topic` and `group` are null if they do not exist.
    /// `model` is null if the group has no connected member, and `subscription` is null if no member
    /// subscribes to the topic. `client` is the pull's sender.
    record Known(
            @Nullable TopicConfig topic,
            @Nullable GroupConfig group,
            @Nullable MessageModel model,
            @Nullable Subscription subscription,
            ReplyFormat client) {}

    static PullAdmission decide(Request.Pull pull, Known known) {
        var rejected = rejection(pull.group(), known.group, pull.topic(), known.topic, OptionalInt.of(pull.queueId()));
        if (rejected != null) return rejected;
        return PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUBSCRIPTION) ? ofRequest(pull) : ofGroup(pull, known);
    }

    /// Returns the reason why the group cannot read the queue (or the topic, if `queueId` is empty), or null if it
    /// can.
    static @Nullable Rejected rejection(
            String groupName,
            @Nullable GroupConfig group,
            String topicName,
            @Nullable TopicConfig topic,
            OptionalInt queueId) {
        if (group == null)
            return new Rejected(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + groupName);
        if (!group.consumeEnabled())
            return new Rejected(ResponseCode.NO_PERMISSION, "consumption is disabled for group " + groupName);
        if (topic == null) return new Rejected(ResponseCode.TOPIC_NOT_EXIST, "topic does not exist: " + topicName);
        if (!Permission.isReadable(topic.permission()))
            return new Rejected(ResponseCode.NO_PERMISSION, "topic " + topicName + " is not readable");
        if (queueId.isPresent() && (queueId.getAsInt() < 0 || queueId.getAsInt() >= topic.readQueues()))
            return new Rejected(
                    ResponseCode.INVALID_PARAMETER,
                    "queue " + queueId.getAsInt() + " of topic " + topicName + " does not exist: it has "
                            + topic.readQueues());
        return null;
    }

    private static PullAdmission ofRequest(Request.Pull pull) {
        var expression = pull.expression().orElse(Subscription.ALL);
        var wanted = Subscription.of(pull.topic(), pull.expressionType(), expression, pull.subscriptionVersion());
        return filtered(wanted, ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    }

    /// Validates a subscription, parsing its SQL filter if it has one. `rejection` is the response code for an
    /// invalid filter.
    static PullAdmission filtered(Subscription subscription, int rejection) {
        if (subscription.isTagExpression()) return new Admitted(subscription, Optional.empty());
        return switch (SqlFilter.of(subscription)) {
            case SqlFilter.Parsed.Good(var filter) -> new Admitted(subscription, Optional.of(filter));
            case SqlFilter.Parsed.Bad(var why) -> new Rejected(rejection, why);
        };
    }

    /// Returns true if the pull's tags are unknown, and its client filters by tag itself and would otherwise wait
    /// for its next heartbeat. A Java client skips the heartbeat of a rebalance while it sends another, and before
    /// 5.1.3 it sends none on a new connection. A group that forbids broadcasting is exempt, because only a
    /// heartbeat shows whether the client broadcasts.
    private static boolean isServedUnfiltered(Request.Pull pull, Known known) {
        boolean lacksHeartbeat = known.subscription == null
                ? CloseDetection.of(known.client) == CloseDetection.ERRORS_ONLY
                : known.subscription.version() < pull.subscriptionVersion() && known.client.language() == Language.JAVA;
        return lacksHeartbeat
                && pull.expressionType().equals(Subscription.TAG)
                && known.group != null
                && known.group.broadcastEnabled();
    }

    private static PullAdmission ofGroup(Request.Pull pull, Known known) {
        if (isServedUnfiltered(pull, known))
            return new Admitted(Subscription.ofTags(pull.topic(), Subscription.ALL, 0), Optional.empty());
        if (known.model == null || known.subscription == null) {
            return new Rejected(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "no heartbeat has registered a subscription of group " + pull.group() + " to topic "
                            + pull.topic());
        }
        boolean broadcast = known.model == MessageModel.BROADCASTING;
        if (broadcast && known.group != null && !known.group.broadcastEnabled()) {
            return new Rejected(
                    ResponseCode.NO_PERMISSION, "broadcast consumption is disabled for group " + pull.group());
        }
        if (known.subscription.version() < pull.subscriptionVersion()) {
            return new Rejected(
                    ResponseCode.SUBSCRIPTION_NOT_LATEST,
                    "the heartbeat with subscription version " + pull.subscriptionVersion()
                            + " has not arrived yet; the known version is " + known.subscription.version());
        }
        return filtered(known.subscription, ResponseCode.FILTER_DATA_NOT_EXIST);
    }
}
