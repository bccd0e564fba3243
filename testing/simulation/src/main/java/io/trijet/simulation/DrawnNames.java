// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.random.RandomGenerator;

/// Draws names that are short, of any length, or exactly as long as their limit allows. Pure.
final class DrawnNames {
    static final int MAX_CLIENT_ID_CHARS = 255;

    /// One of each kind of character that topics and groups may have.
    private static final String PADDING = "-_|%zZ9";

    private DrawnNames() {}

    /// Returns a name that begins with `prefix`, and has at most `maxChars` characters.
    static String draw(RandomGenerator chance, String prefix, int maxChars) {
        return switch (chance.nextInt(3)) {
            case 0 -> prefix;
            case 1 -> padded(prefix, chance.nextInt(prefix.length(), maxChars));
            default -> padded(prefix, maxChars);
        };
    }

    static String padded(String prefix, int chars) {
        return (prefix + PADDING.repeat(chars / PADDING.length() + 1)).substring(0, chars);
    }
}
