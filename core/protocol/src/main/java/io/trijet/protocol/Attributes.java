// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.text.Units;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Validates the attributes of topics and consumer groups: accepts the RocketMQ attributes that Trijet supports, and
/// `reserve.size`. Pure.
///
/// An attribute that would have no effect is rejected by name: a user who requests compaction must not find out three
/// days later that the topic's messages are deleted like any others (RocketMQ: `TopicAttributes`,
/// `SubscriptionGroupAttributes`, `AttributeUtil`).
public final class Attributes {
    /// How many hours a topic's messages are kept; -1: as long as the node keeps its log.
    public static final String RESERVE_TIME = "reserve.time";
    /// How much room a topic's messages may take on each broker name, with its unit (`reservedBytes`); -1: any.
    public static final String RESERVE_SIZE = "reserve.size";
    /// The percentage of a group's pops that take the highest priority first.
    public static final String PRIORITY_FACTOR = "priority.factor";

    /// The value of either reserve that says nothing.
    public static final String NOT_RESERVED = "-1";

    /// Up to a hundred years.
    private static final String HOURS = "-1|[1-9][0-9]{0,4}|[1-7][0-9]{5}|8[0-6][0-9]{4}";
    /// A number alone could mean anything, and what is deleted by mistake does not come back.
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

    /// The values that each may have, as a regular expression.
    private final Map<String, String> known;
    /// What to write instead of a value that one may not have, where that helps.
    private final Map<String, String> advice;

    private Attributes(Map<String, String> known, Map<String, String> advice) {
        this.known = known;
        this.advice = advice;
    }

    /// Attributes after a change: a name that begins with `+`, or with no sign, is set, one with `-` is removed.
    public static SortedMap<String, String> changed(
            SortedMap<String, String> before, SortedMap<String, String> change) {
        var after = new TreeMap<>(before);
        change.forEach((name, value) -> {
            if (name.startsWith("-")) after.remove(name.substring(1));
            else after.put(name.startsWith("+") ? name.substring(1) : name, value);
        });
        return Collections.unmodifiableSortedMap(after);
    }

    /// The bytes that a value of `reserve.size` stands for; empty if it is none, or says nothing.
    public static Optional<Long> reservedBytes(String value) {
        return value.matches(SIZE) ? Optional.of(Units.bytes(value)) : Optional.empty();
    }

    /// What is wrong with what `owner` gets anew; empty if nothing is. What it has already is not judged again.
    public Optional<String> fault(String owner, SortedMap<String, String> before, SortedMap<String, String> after) {
        for (var attribute : after.entrySet()) {
            var name = attribute.getKey();
            var value = attribute.getValue();
            if (value.equals(before.get(name)) || isBuilt(name, value)) continue;
            return Optional.of("attribute " + name + "=" + value + " of " + owner + " has no effect here: "
                    + (known.containsKey(name)
                            ? advice.getOrDefault(name, "this value is not supported")
                            : "unknown attribute"));
        }
        return Optional.empty();
    }

    private boolean isBuilt(String name, String value) {
        var values = known.get(name);
        return values != null && value.matches(values);
    }
}
