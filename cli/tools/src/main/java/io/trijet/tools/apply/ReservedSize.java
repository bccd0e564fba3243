// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.text.Units;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The human-readable form of the attribute `reserve.size`: the space that a topic's messages may use on each broker
/// name. Pure.
public final class ReservedSize {
    private static final String DEFAULT = "default";
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private ReservedSize() {}

    /// Empty if the topic may take any.
    public static String of(TopicConfig topic) {
        return spelled(topic.attributes().getOrDefault(Attributes.RESERVE_SIZE, Attributes.NOT_RESERVED))
                .orElse("");
    }

    /// The change of the topic's attributes for `500MiB`, `10GiB` or `default`.
    public static String change(String size) {
        var value = canonical(size)
                .orElseThrow(() -> new IllegalArgumentException(
                        "a topic's size must be a number with a unit, such as 500MiB, 10GB or 1.5TiB, or 'default'; was '"
                                + size + "'"));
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

    /// `1GiB` for `1024MiB`, as `of` has it; empty if `text` is no size. It needs a unit: a bare number could mean
    /// anything, and deleted messages do not come back.
    public static Optional<String> canonical(String text) {
        if (text.equals(DEFAULT)) return Optional.of("");
        if (text.matches("[0-9. ]*")) return Optional.empty();
        try {
            return roundedUp(Units.bytes(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// The attribute has six digits and a binary unit, so `10GB` becomes `9537MiB`: never less than was asked for.
    private static Optional<String> roundedUp(long bytes) {
        return UNITS.stream()
                .flatMap(unit -> spelled(Math.ceilDiv(bytes, Units.bytes("1" + unit)) + unit).stream())
                .findFirst();
    }

    /// In the largest unit without a fraction.
    private static Optional<String> spelled(String value) {
        return Attributes.reservedBytes(value).map(Units.BYTES::format);
    }
}
