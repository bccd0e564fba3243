// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import java.util.Collection;

/// Shortens what a provider or a caller sent, for a message, a log line or a cookie.
final class Excerpt {
    static final int MAX_CHARS = 300;

    private Excerpt() {}

    static String of(String text) {
        if (text.length() <= MAX_CHARS) return text;
        boolean splitsPair = Character.isHighSurrogate(text.charAt(MAX_CHARS - 1));
        return text.substring(0, splitsPair ? MAX_CHARS - 1 : MAX_CHARS) + "...";
    }

    /// Formats values as `['a', 'b']`. A truncated list is followed by the total number of values.
    static String of(Collection<String> values) {
        var all = values.isEmpty() ? "" : "'" + String.join("', '", values) + "'";
        return "[" + of(all) + "]" + (all.length() > MAX_CHARS ? " (" + values.size() + " in all)" : "");
    }
}
