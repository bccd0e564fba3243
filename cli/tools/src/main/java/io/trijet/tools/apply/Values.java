// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.text.BooleanWords;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The valid values of a setting. `expected` describes them for error messages; `read` returns a value's canonical
/// spelling, or empty if it is invalid.
record Values(String expected, Function<String, Optional<String>> read) {
    static final Values BOOLEAN =
            new Values("true or false", text -> BooleanWords.read(text).map(String::valueOf));

    static final Values RETENTION =
            new Values("a number of hours or days, such as 12h or 30d, or default", ReservedTime::canonical);
    static final Values RETENTION_SIZE =
            new Values("a size with a unit, such as 500MiB or 10GB, or default", ReservedSize::canonical);

    /// Returns an instance that accepts any of the given words, ignoring case.
    static Values oneOf(String... words) {
        var all = List.of(words);
        return new Values(
                String.join(", ", all.subList(0, all.size() - 1)) + " or " + all.getLast(),
                text -> all.stream().filter(text::equalsIgnoreCase).findFirst());
    }

    static Values count(int min, int max) {
        var expected = max == Integer.MAX_VALUE ? "a number from " + min : "a number from " + min + " to " + max;
        return new Values(expected, text -> {
            try {
                int count = Integer.parseInt(text);
                return count < min || count > max ? Optional.empty() : Optional.of(Integer.toString(count));
            } catch (NumberFormatException _) {
                return Optional.empty();
            }
        });
    }
}
