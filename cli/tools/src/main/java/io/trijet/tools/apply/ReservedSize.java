// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.text.Units;
import java.util.Optional;
import java.util.TreeMap;

/// How much room a topic's messages may take on each broker name, as people write it: the attribute `reserve.size`.
/// Pure.
public final class ReservedSize {
    private static final String DEFAULT = "default";

    private ReservedSize() {}

    /// Empty if the topic may take any.
    public static String of(TopicConfig topic) {
        return spelled(topic.attributes().getOrDefault(Attributes.RESERVE_SIZE, Attributes.NOT_RESERVED))
                .orElse("");
    }

    /// The change of the topic's attributes for `500MiB`, `10GiB` or `default`.
    public static String change(String size) {
        var value = canonical(size)
                .orElseThrow(
                        () -> new IllegalArgumentException("a topic's size is a whole number with its unit, such as"
                                + " 500MiB, 10GiB or 2TiB, or 'default'; was '" + size + "'"));
        return "+" + Attributes.RESERVE_SIZE + "=" + attribute(value);
    }

    private static String attribute(String size) {
        return size.isEmpty() ? Attributes.NOT_RESERVED : size;
    }

    /// The topic with this size, which is as `of` has it.
    public static TopicConfig with(TopicConfig topic, String size) {
        if (size.equals(of(topic))) return topic;
        var attributes = new TreeMap<>(topic.attributes());
        attributes.put(Attributes.RESERVE_SIZE, attribute(size));
        return topic.withAttributes(attributes);
    }

    /// `1GiB` for `1024MiB`, as `of` has it; empty if `text` is no size.
    public static Optional<String> canonical(String text) {
        return text.equals(DEFAULT) ? Optional.of("") : spelled(text);
    }

    /// In the largest unit without a fraction.
    private static Optional<String> spelled(String value) {
        return Attributes.reservedBytes(value).map(Units.BYTES::format);
    }
}
