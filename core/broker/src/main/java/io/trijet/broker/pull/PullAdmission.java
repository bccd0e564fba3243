// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.protocol.Permission;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicConfig;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides whether a pull may be served, and by which subscription it is filtered, before its offset is
/// checked (RocketMQ: `PullMessageProcessor.processRequest`).
sealed interface PullAdmission {
    /// `filter`: of a subscription by SQL.
    record Admitted(Subscription subscription, Optional<SqlFilter> filter) implements PullAdmission {}

    record Rejected(int code, String why) implements PullAdmission {}

    /// Broker's knowledge of the topic and the group: null where the topic or the group does not exist,
    /// where no member is connected, and where the members do not want the topic.
    record Known(
            @Nullable TopicConfig topic,
            @Nullable GroupConfig group,
            @Nullable ConsumerRegistration membership,
            @Nullable Subscription subscription) {}

    static PullAdmission judge(Request.Pull pull, Known known) {
        if (known.group == null) {
            return new Rejected(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + pull.group());
        }
        if (!known.group.consumeEnabled()) {
            return new Rejected(ResponseCode.NO_PERMISSION, "consumption is disabled for group " + pull.group());
        }
        if (known.topic == null) {
            return new Rejected(ResponseCode.TOPIC_NOT_EXIST, "topic does not exist: " + pull.topic());
        }
        if (!Permission.isReadable(known.topic.permission())) {
            return new Rejected(ResponseCode.NO_PERMISSION, "topic " + pull.topic() + " is not readable");
        }
        if (pull.queueId() < 0 || pull.queueId() >= known.topic.readQueues()) {
            return new Rejected(
                    ResponseCode.INVALID_PARAMETER,
                    "queue " + pull.queueId() + " of topic " + pull.topic() + " does not exist: it has "
                            + known.topic.readQueues());
        }
        return PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUBSCRIPTION) ? ofRequest(pull) : ofGroup(pull, known);
    }

    private static PullAdmission ofRequest(Request.Pull pull) {
        var expression = pull.expression().orElse(Subscription.ALL);
        var wanted = Subscription.of(pull.topic(), pull.expressionType(), expression, pull.subscriptionVersion());
        return filtered(wanted, ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    }

    private static PullAdmission filtered(Subscription subscription, int rejection) {
        if (subscription.isTagExpression()) return new Admitted(subscription, Optional.empty());
        return switch (SqlFilter.of(subscription)) {
            case SqlFilter.Parsed.Good(var filter) -> new Admitted(subscription, Optional.of(filter));
            case SqlFilter.Parsed.Bad(var why) -> new Rejected(rejection, why);
        };
    }

    private static PullAdmission ofGroup(Request.Pull pull, Known known) {
        if (known.membership == null || known.subscription == null) {
            return new Rejected(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "no heartbeat has registered a subscription of group " + pull.group() + " to topic "
                            + pull.topic());
        }
        boolean broadcast = known.membership.model() == MessageModel.BROADCASTING;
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
