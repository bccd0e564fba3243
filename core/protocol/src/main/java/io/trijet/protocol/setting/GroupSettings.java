// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The settings of a consumer group. To add one, declare it here, append it to `ALL`, and read it with `valueIn`.
public final class GroupSettings {
    /// A group with RocketMQ's defaults, which are those of the settings in fields.
    private static final GroupConfig INITIAL = GroupConfig.named("");

    public static final Setting<GroupConfig, Boolean> CONSUMES = flag(
                    "consumes", "consumeEnable", GroupConfig::consumeEnabled)
            .withoutOption()
            .describedAs("false rejects its consumers");

    public static final Setting<GroupConfig, Boolean> BROADCASTS = flag(
                    "broadcasts", "consumeBroadcastEnable", GroupConfig::broadcastEnabled)
            .withoutOption()
            .describedAs("its consumers may broadcast");

    public static final Setting<GroupConfig, Boolean> ORDERED = flag(
                    "ordered", "consumeMessageOrderly", GroupConfig::orderly)
            .describedAs("deliver each queue in order to version 5 and POP consumers");

    public static final Setting<GroupConfig, Integer> MAX_RETRIES = number(
                    "max-retries", "retryMaxTimes", NumberType.from(-1), GroupConfig::maxRetries)
            .describedAs("how often a failed message is retried before it is dead-lettered;"
                    + " push consumers of the remoting protocol use their own maxReconsumeTimes");

    public static final Setting<GroupConfig, Integer> RETRY_QUEUES = number(
                    "retry-queues", "retryQueueNums", new NumberType(0, 64), GroupConfig::retryQueues)
            .withoutOption()
            .describedAs("the number of queues of its retry topic");

    public static final Setting<GroupConfig, Optional<GroupRetryPolicy>> RETRY_DELAYS = Setting.field(
                    "retry-delays",
                    "groupRetryPolicy",
                    new DelaysType(),
                    INITIAL,
                    GroupConfig::retryPolicy,
                    policy -> policy.map(GroupRetryPolicy::toJson)
                            .orElseGet(() -> JsonObject.builder().build()))
            .needs(Requirement.level(4, "RETRY_DELAYS", "groups with their own retry policy"))
            .describedAs("the delay before each retry, such as 1s,10s,5m; the last one is repeated;"
                    + " 'default' uses the cluster's delays");

    public static final Setting<GroupConfig, Integer> PRIORITY_FACTOR = attribute(
                    "priority-factor", "priority.factor", new NumberType(0, 100), 100)
            .withoutOption()
            .describedAs("the percentage of receives that take the highest priority first");

    public static final DeclaredSettings<GroupConfig> ALL = new DeclaredSettings<>(
            "group",
            List.of(CONSUMES, BROADCASTS, ORDERED, MAX_RETRIES, RETRY_QUEUES, RETRY_DELAYS, PRIORITY_FACTOR),
            Map.of());

    private GroupSettings() {}

    private static <T> Setting.Builder<GroupConfig, T> attribute(
            String key, String name, AttributeType<T> type, T defaultValue) {
        return Setting.attribute(key, name, type, defaultValue);
    }

    private static Setting.Builder<GroupConfig, Boolean> flag(
            String key, String name, Function<GroupConfig, Boolean> reader) {
        return Setting.field(key, name, new BooleanType(), INITIAL, reader, JsonValue.Bool::new);
    }

    private static Setting.Builder<GroupConfig, Integer> number(
            String key, String name, NumberType type, Function<GroupConfig, Integer> reader) {
        return Setting.field(key, name, type, INITIAL, reader, value -> JsonValue.Numeric.of(value.longValue()));
    }
}
