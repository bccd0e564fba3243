// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import java.util.function.IntPredicate;

/// Escapes text from clients so that it can be shown in one line. Pure.
///
/// Characters that could end the line, move the cursor or change the writing direction are shown by their
/// code: control characters, line and paragraph separators, and invisible format characters. The codes are
/// those of JSON, so JSON text keeps its meaning.
public final class PlainLine {
    private PlainLine() {}

    /// Escapes text for display in one line. Returns the same object if there is nothing to escape.
    public static String of(String text) {
        return escape(text, PlainLine::isPlain);
    }

    /// Escapes multi-line text, keeping its line feeds.
    public static String linesOf(String text) {
        return escape(text, code -> code == '\n' || isPlain(code));
    }

    private static String escape(String text, IntPredicate isAllowed) {
        if (text.codePoints().allMatch(isAllowed)) return text;
        var plain = new StringBuilder();
        text.codePoints().forEach(code -> {
            if (isAllowed.test(code)) plain.appendCodePoint(code);
            else for (char part : Character.toChars(code)) plain.append(String.format("\\u%04x", (int) part));
        });
        return plain.toString();
    }

    private static boolean isPlain(int code) {
        return switch (Character.getType(code)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> false;
            default -> true;
        };
    }
}
