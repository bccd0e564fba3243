// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.cluster.config.NodeConfig;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// The compared settings that one node was started with, before any change in the cluster's log is applied.
/// `archive` is the location of its archive, empty if it has none.
///
/// As text, between nodes and in the log: `key=number` for each value and last `archive=LOCATION`, separated by
/// spaces. Keys of a later version are ignored, and a key that is missing is unknown.
public record FileSettings(Map<ComparedSetting, Long> values, String archive) {
    public static final String ARCHIVE = "archive";

    private static final Pattern BEFORE_ARCHIVE = Pattern.compile("(^| )" + ARCHIVE + "=");

    public FileSettings {
        var sorted = new EnumMap<ComparedSetting, Long>(ComparedSetting.class);
        sorted.putAll(values);
        values = Collections.unmodifiableMap(sorted);
    }

    public static FileSettings of(NodeConfig.Settings settings, String archive) {
        var values = new EnumMap<ComparedSetting, Long>(ComparedSetting.class);
        for (var setting : ComparedSetting.values()) values.put(setting, setting.valueIn(settings));
        return new FileSettings(values, archive);
    }

    /// Returns settings with the larger of each pair of values, and with this instance's archive location.
    FileSettings atLeast(FileSettings other) {
        var larger = new EnumMap<ComparedSetting, Long>(ComparedSetting.class);
        larger.putAll(values);
        other.values.forEach((setting, value) -> larger.merge(setting, value, Math::max));
        return new FileSettings(larger, archive);
    }

    public String encode() {
        var text = new StringJoiner(" ");
        values.forEach((setting, value) -> text.add(setting.key() + "=" + value));
        return text.add(ARCHIVE + "=" + archive).toString();
    }

    /// Parses the text form. Returns empty if it is malformed.
    static Optional<FileSettings> decode(String text) {
        var parts = BEFORE_ARCHIVE.split(text, 2);
        if (parts.length < 2) return Optional.empty();
        var values = new EnumMap<ComparedSetting, Long>(ComparedSetting.class);
        for (var pair : parts[0].split(" ", -1))
            for (var setting : ComparedSetting.values()) {
                if (!pair.startsWith(setting.key())
                        || !pair.startsWith("=", setting.key().length())) continue;
                try {
                    values.put(
                            setting, Long.parseLong(pair.substring(setting.key().length() + 1)));
                } catch (NumberFormatException _) {
                    return Optional.empty();
                }
            }
        return values.values().stream().anyMatch(value -> value < 0)
                ? Optional.empty()
                : Optional.of(new FileSettings(values, parts[1]));
    }
}
