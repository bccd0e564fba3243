// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.config;

import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Interprets a value in a configuration file: removes quotes and trailing comments, and expands the home
/// directory.
public final class WrittenValue {
    private static final Pattern COMMENT = Pattern.compile("(^|[\\s\\u00a0])#.*$", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1(?:[\\s\\u00a0]+#.*)?", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}]*}");

    private WrittenValue() {}

    /// Returns the value without surrounding quotes or a trailing comment.
    public static String plain(String text) {
        var trimmed = trim(text);
        var quoted = QUOTED.matcher(trimmed);
        return quoted.matches()
                ? quoted.group(2)
                : trim(COMMENT.matcher(trimmed).replaceFirst(""));
    }

    /// Parses a path: removes quotes and a trailing comment, and expands `~`, `${user.home}` and `${HOME}`. For
    /// backward compatibility, a path that exists exactly as written is returned unchanged.
    ///
    /// An unquoted value such as `/disk #2/data` is rejected as ambiguous if the directory `/disk #2` exists,
    /// because the `#` could also start a comment.
    public static String path(String text, String home, Predicate<String> exists) {
        if (exists.test(text.strip())) return text.strip();
        var trimmed = trim(text);
        var quoted = QUOTED.matcher(trimmed);
        if (!quoted.matches() && hasDirectoryOfComment(trimmed, exists))
            throw new IllegalArgumentException("the text after '#' may be a comment or part of the path:"
                    + " move a comment to its own line, or put the path in quotes");
        var path = plain(text);
        if (path.equals("~") || path.startsWith("~/")) path = home + path.substring(1);
        path = path.replace("${user.home}", home).replace("${HOME}", home);
        var unknown = VARIABLE.matcher(path);
        if (unknown.find())
            throw new IllegalArgumentException(
                    unknown.group() + " is not expanded here, only ${user.home} is: specify the full path");
        return path;
    }

    private static boolean hasDirectoryOfComment(String path, Predicate<String> exists) {
        var comment = COMMENT.matcher(path);
        if (!comment.find()) return false;
        for (int end = path.indexOf('/', comment.start() + 1); end >= 0; end = path.indexOf('/', end + 1))
            if (exists.test(path.substring(0, end))) return true;
        return false;
    }

    /// Trims whitespace, including the Unicode spaces of word processors and web pages, which `strip` keeps.
    private static String trim(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) from++;
        while (from < to && isBlank(text.charAt(to - 1))) to--;
        return text.substring(from, to);
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u200B' || c == '\uFEFF';
    }
}
