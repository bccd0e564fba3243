// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.text.Units;
import java.util.List;
import java.util.Optional;

/// The human-readable form of the attribute `reserve.size`: the space that a topic's messages may use on each broker
/// name. Pure.
public final class ReservedSize {
    private static final String DEFAULT = "default";
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private ReservedSize() {}

    /// Returns the topic's retention size, or an empty string if it has no limit.
    public static String of(TopicConfig topic) {
        return spelled(topic.attributes().getOrDefault(Attributes.RESERVE_SIZE, Attributes.NOT_RESERVED))
                .orElse("");
    }

    /// Adds a retention size, such as `10GiB` or `default`, to a patch. Throws `IllegalArgumentException` if the
    /// size is invalid.
    public static ConfigPatch patch(ConfigPatch patch, String size) {
        var value = canonical(size)
                .orElseThrow(() -> new IllegalArgumentException(
                        "a topic's size must be a number with a unit, such as 500MiB, 10GB or 1.5TiB, or 'default'; was '"
                                + size + "'"));
        return patch.withAttribute(Attributes.RESERVE_SIZE, value.isEmpty() ? Attributes.NOT_RESERVED : value);
    }

    /// Returns the canonical form of a size, such as `1GiB` for `1024MiB`, or empty if `text` is invalid. A unit is
    /// required, because a bare number is ambiguous and deleted messages cannot be recovered.
    public static Optional<String> canonical(String text) {
        if (text.equals(DEFAULT)) return Optional.of("");
        if (text.matches("[0-9. ]*")) return Optional.empty();
        try {
            return roundedUp(Units.bytes(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Rounds a size up to fit the attribute, which allows six digits and a binary unit: `10GB` becomes `9537MiB`.
    private static Optional<String> roundedUp(long bytes) {
        return UNITS.stream()
                .flatMap(unit -> spelled(Math.ceilDiv(bytes, Units.bytes("1" + unit)) + unit).stream())
                .findFirst();
    }

    /// Formats an attribute value in the largest unit that needs no fraction; empty if the value is not a size.
    private static Optional<String> spelled(String value) {
        return Attributes.reservedBytes(value).map(Units.BYTES::format);
    }
}
