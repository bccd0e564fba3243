// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import java.util.Optional;

/// The values of a setting, and their notation in options, files and forms. Immutable.
public interface SettingType<T> {
    /// The word with which an operator removes an optional value.
    String DEFAULT = "default";

    Input input();

    /// Describes the notation for an error message, as in "true or false".
    String expected();

    /// Parses an operator's text, without checking its range. Throws `IllegalArgumentException` with a message for
    /// the operator if it is malformed.
    T parse(String text);

    /// Returns the canonical notation of a value.
    String format(T value);

    /// Parses an operator's text. Returns empty unless it is what `expected` describes.
    default Optional<T> read(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether a cluster accepts the value.
    default boolean isInRange(T value) {
        return true;
    }

    /// Describes the values that a cluster accepts, as in "0 to 64".
    default String range() {
        return expected();
    }
}
