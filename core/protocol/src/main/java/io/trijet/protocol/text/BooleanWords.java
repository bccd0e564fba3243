// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import java.util.Locale;
import java.util.Optional;

/// The one parser of Booleans in options, YAML and configuration files. Pure.
public final class BooleanWords {
    private BooleanWords() {}

    /// In any letter case; empty if the text is none of the words.
    public static Optional<Boolean> read(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> Optional.of(true);
            case "false", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /// Throws `IllegalArgumentException` with what is expected.
    public static boolean parse(String text) {
        return read(text).orElseThrow(() -> new IllegalArgumentException("expected true or false"));
    }
}
