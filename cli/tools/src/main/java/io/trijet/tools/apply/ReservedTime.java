// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.text.Units;
import java.time.Duration;
import java.util.Optional;

/// The human-readable form of a topic's retention time. RocketMQ's attribute `reserve.time` is in hours. Pure.
public final class ReservedTime {
    private static final String DEFAULT = "default";
    private static final String NONE = "-1";

    private ReservedTime() {}

    /// Returns the topic's own retention time, such as `24h`, or an empty string if it has none.
    public static String of(TopicConfig topic) {
        var hours = topic.attributes().getOrDefault(Attributes.RESERVE_TIME, NONE);
        return hours.equals(NONE) ? "" : hours + "h";
    }

    /// Adds a retention time, such as `30d` or `default`, to a patch. Throws `IllegalArgumentException` if the time
    /// is invalid.
    public static ConfigPatch patch(ConfigPatch patch, String time) {
        return patch.withAttribute(Attributes.RESERVE_TIME, hours(time));
    }

    /// Returns the canonical form of a retention time, such as `24h` for `1d`, or empty if `text` is invalid.
    public static Optional<String> canonical(String text) {
        try {
            var hours = hours(text);
            return Optional.of(hours.equals(NONE) ? "" : hours + "h");
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static String hours(String time) {
        if (time.equals(DEFAULT)) return NONE;
        var error = "a topic's retention must be a whole number of hours, such as 12h or 30d, or 'default'; was '"
                + time + "'";
        Duration kept;
        try {
            kept = Units.duration(time);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(error, e);
        }
        if (kept.isZero() || !kept.equals(Duration.ofHours(kept.toHours()))) throw new IllegalArgumentException(error);
        return Long.toString(kept.toHours());
    }
}
