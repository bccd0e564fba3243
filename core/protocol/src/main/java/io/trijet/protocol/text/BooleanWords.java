// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import java.util.Locale;
import java.util.Optional;

/// The one parser of Booleans in options, YAML and configuration files. Pure.
public final class BooleanWords {
    private BooleanWords() {}

    /// Parses true/yes/on or false/no/off in any letter case. Returns empty for any other text.
    public static Optional<Boolean> read(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> Optional.of(true);
            case "false", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /// Parses a Boolean like `read`, but throws `IllegalArgumentException` for invalid text.
    public static boolean parse(String text) {
        return read(text).orElseThrow(() -> new IllegalArgumentException("expected true or false"));
    }
}
