// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.text.InvalidValue;
import io.trijet.protocol.text.Units;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// Validates the attributes of topics and consumer groups: accepts the RocketMQ attributes that Trijet supports, and
/// `reserve.size`. Pure.
///
/// An attribute that would have no effect is rejected by name: a user who requests compaction must not find out three
/// days later that the topic's messages are deleted like any others (RocketMQ: `TopicAttributes`,
/// `SubscriptionGroupAttributes`, `AttributeUtil`).
public final class Attributes {
    /// The attribute for a topic's retention time in hours; -1 means the retention of the node's log.
    public static final String RESERVE_TIME = "reserve.time";
    /// The attribute for a topic's size limit per broker name, with a unit (see `reservedBytes`); -1 means
    /// unlimited.
    public static final String RESERVE_SIZE = "reserve.size";
    /// The percentage of a group's pops that take the highest priority first.
    public static final String PRIORITY_FACTOR = "priority.factor";

    /// The value that leaves `reserve.time` or `reserve.size` unset.
    public static final String NOT_RESERVED = "-1";

    /// The pattern of a retention time: -1, or a number of hours up to about 100 years.
    private static final String HOURS = "-1|[1-9][0-9]{0,4}|[1-7][0-9]{5}|8[0-6][0-9]{4}";
    /// The pattern of a size limit. The unit is mandatory, because a misread number would delete messages
    /// irreversibly.
    private static final String SIZE = "[1-9][0-9]{0,5}[KMGT]iB";

    public static final Attributes OF_TOPIC = new Attributes(
            Map.of(
                    "queue.type",
                    "SimpleCQ",
                    "cleanup.policy",
                    "DELETE",
                    RESERVE_TIME,
                    HOURS,
                    RESERVE_SIZE,
                    NOT_RESERVED + "|" + SIZE,
                    "lite.topic.expiration",
                    "-1",
                    TopicConfig.MESSAGE_TYPE,
                    "UNSPECIFIED|NORMAL|FIFO|DELAY|TRANSACTION|PRIORITY|MIXED"),
            Map.of(
                    RESERVE_TIME,
                    "use a number of hours, such as 720, or -1",
                    RESERVE_SIZE,
                    "use a size such as 500MiB, 10GiB or 2TiB, or -1",
                    TopicConfig.MESSAGE_TYPE,
                    "use NORMAL, FIFO, DELAY, TRANSACTION, PRIORITY or MIXED; lite topics are not supported"));
    public static final Attributes OF_GROUP = new Attributes(Map.of(PRIORITY_FACTOR, "0?[0-9]{1,2}|100"), Map.of());

    /// A regular expression for the allowed values, by attribute name.
    private final Map<String, String> known;
    /// The hint shown for an invalid value, by attribute name; not every attribute has one.
    private final Map<String, String> advice;

    private Attributes(Map<String, String> known, Map<String, String> advice) {
        this.known = known;
        this.advice = advice;
    }

    /// Parses a value of `reserve.size` into bytes. Returns empty if it is malformed or -1.
    public static Optional<Long> reservedBytes(String value) {
        return value.matches(SIZE) ? Optional.of(Units.bytes(value)) : Optional.empty();
    }

    /// Validates the new and changed attributes of `owner`. Returns an error message, or empty if they are valid.
    public Optional<InvalidValue> validate(
            String owner, SortedMap<String, String> before, SortedMap<String, String> after) {
        for (var attribute : after.entrySet()) {
            var name = attribute.getKey();
            var value = attribute.getValue();
            if (value.equals(before.get(name)) || isSupported(name, value)) continue;
            return Optional.of(
                    new InvalidValue("attribute " + name + "=" + value + " of " + owner + " has no effect here: "
                            + (known.containsKey(name)
                                    ? advice.getOrDefault(name, "this value is not supported")
                                    : "unknown attribute")));
        }
        return Optional.empty();
    }

    private boolean isSupported(String name, String value) {
        var values = known.get(name);
        return values != null && value.matches(values);
    }
}
