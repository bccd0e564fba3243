// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.WrittenValue;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A configuration key: name, description, default in the file's notation, and parser. `reader` throws
/// `IllegalArgumentException` with the expected form.
public final class Key<T> {
    private final String name;
    private final String defaultText;
    private final String meaning;
    private final Function<String, T> reader;
    private final List<Alias> aliases = new ArrayList<>();
    private UnaryOperator<String> normalizer = WrittenValue::plain;
    private OptionalInt liveLevel = OptionalInt.empty();

    /// RocketMQ's name for the same setting, and the conversion of its values.
    record Alias(String name, UnaryOperator<String> translation) {}

    Key(String name, String defaultText, String meaning, Function<String, T> reader) {
        this.name = name;
        this.defaultText = defaultText;
        this.meaning = meaning;
        this.reader = reader;
    }

    Key<T> alias(String rocketName, UnaryOperator<String> translation) {
        aliases.add(new Alias(rocketName, translation));
        return this;
    }

    Key<T> alias(String rocketName) {
        return alias(rocketName, UnaryOperator.identity());
    }

    /// Marks the key's value as the path of a file or directory.
    Key<T> ofPath() {
        normalizer = Key::path;
        return this;
    }

    /// Marks the key as changeable at runtime from a feature level on. Must not be used for paths, addresses or
    /// permissions. For a new key, pass the level that adds it: a node ignores all dynamic settings if it cannot
    /// read one.
    Key<T> liveFrom(int level) {
        liveLevel = OptionalInt.of(level);
        return this;
    }

    boolean isLive() {
        return liveLevel.isPresent();
    }

    OptionalInt liveLevel() {
        return liveLevel;
    }

    private static String path(String text) {
        return WrittenValue.path(text, System.getProperty("user.home"), Key::exists);
    }

    private static boolean exists(String path) {
        try {
            return !path.isEmpty() && Files.exists(Path.of(path));
        } catch (InvalidPathException _) {
            return false;
        }
    }

    /// Normalizes the raw text of a value before it is parsed; see `WrittenValue`.
    String normalize(String text) {
        return normalizer.apply(text);
    }

    public String name() {
        return name;
    }

    String defaultText() {
        return defaultText;
    }

    public String meaning() {
        return meaning;
    }

    List<Alias> aliases() {
        return aliases;
    }

    /// Parses a value. Throws `IllegalArgumentException` with the reason if it is invalid.
    public T read(String text) {
        return reader.apply(text);
    }

    /// Returns the name of the environment variable that sets this key.
    String environmentName() {
        return "TRIJET_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    @Override
    public String toString() {
        return name;
    }
}
