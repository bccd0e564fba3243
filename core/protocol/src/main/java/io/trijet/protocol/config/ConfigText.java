// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.config;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;

/// The lines of a configuration file: Java properties as editors save them, in UTF-8 or UTF-16, with or without a
/// byte-order mark.
public record ConfigText(List<Line> lines) {
    /// The Unicode replacement character, which marks bytes that cannot be decoded.
    public static final char REPLACEMENT = '\uFFFD';

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /// A logical line: one line, or several joined by trailing backslashes.
    public sealed interface Line {}

    /// A comment including its `#` or `!`, or an empty line.
    public record Comment(String text) implements Line {}

    /// A name and its value as written, without surrounding whitespace.
    public record Setting(String name, String value) implements Line {}

    public ConfigText {
        lines = List.copyOf(lines);
    }

    /// Parses a file's content. Throws `IllegalArgumentException` for a malformed escape sequence.
    public static ConfigText of(byte[] bytes) {
        var lines = new ArrayList<Line>();
        var whole = new StringBuilder();
        for (var line : text(bytes).split("\r\n|\r|\n", -1)) {
            whole.append(line);
            boolean isComment =
                    line.isBlank() || "#!".indexOf(line.stripLeading().charAt(0)) >= 0;
            if (isComment && whole.length() == line.length()) {
                lines.add(new Comment(line.strip()));
            } else if (isContinued(line)) {
                whole.append('\n');
                continue;
            } else {
                lines.add(setting(whole.toString()));
            }
            whole.setLength(0);
        }
        if (!whole.isEmpty()) lines.add(setting(whole.toString()));
        if (!lines.isEmpty() && lines.getLast().equals(new Comment(""))) lines.removeLast();
        return new ConfigText(lines);
    }

    /// Returns whether the line is continued, that is, ends with an odd number of backslashes.
    private static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') end--;
        return (line.length() - end) % 2 == 1;
    }

    private static Setting setting(String line) {
        var one = new Properties();
        try {
            one.load(new StringReader(line));
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory cannot fail", e);
        }
        return one.stringPropertyNames().stream()
                .map(name -> new Setting(name, one.getProperty(name).strip()))
                .findFirst()
                .orElse(new Setting("", ""));
    }

    public List<Setting> settings() {
        return lines.stream()
                .filter(Setting.class::isInstance)
                .map(Setting.class::cast)
                .toList();
    }

    /// Returns the values by name. Adds a message to `problems` for each name with conflicting values, and for
    /// invalid UTF-8.
    public Map<String, String> values(List<String> problems) {
        var found = new TreeSet<String>();
        var values = new TreeMap<String, String>();
        for (var each : settings()) {
            if ((each.name() + each.value()).indexOf(REPLACEMENT) >= 0)
                found.add("the line with '" + each.name() + "' is not valid UTF-8: save the file as UTF-8");
            var before = values.put(each.name(), each.value());
            if (before != null && !before.equals(each.value()))
                found.add(each.name() + " is set twice, to '" + before + "' and to '" + each.value() + "': keep one");
        }
        problems.addAll(found);
        return values;
    }

    /// Decodes UTF-8 or UTF-16 text and strips any byte-order mark. Invalid bytes become `REPLACEMENT`.
    public static String text(byte[] bytes) {
        var text = new String(bytes, charset(bytes));
        return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    }

    /// Detects the encoding. A file starts with an ASCII character, so in UTF-16 without a byte-order mark one of
    /// its first two bytes is 0.
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) return StandardCharsets.UTF_8;
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) return StandardCharsets.UTF_16LE;
        if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0)) return StandardCharsets.UTF_16BE;
        return StandardCharsets.UTF_8;
    }
}
