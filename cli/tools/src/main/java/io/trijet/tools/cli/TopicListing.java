// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.protocol.text.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Pattern;

/// Topics as `trijet topic list` shows them. Pure.
final class TopicListing {
    /// The settings that have a column, and a JSON field, named after their key: all attributes except the type.
    static final List<Setting<TopicConfig, ?>> SETTINGS = TopicSettings.ALL.attributes().stream()
            .filter(setting -> !setting.equals(TopicSettings.TYPE))
            .toList();

    private TopicListing() {}

    /// The settings that a topic has on the listed shards. `settings` has the values of `SETTINGS` by JSON field.
    @JsonPropertyOrder({"readQueues", "writeQueues", "permission", "settings", "type", "brokerNames"})
    record Variant(
            int readQueues,
            int writeQueues,
            String permission,
            @JsonAnyGetter Map<String, String> settings,
            String type,
            List<String> brokerNames) {
        static Variant of(TopicConfig topic, List<String> brokerNames) {
            var settings = new LinkedHashMap<String, String>();
            for (var setting : SETTINGS) settings.put(field(setting), setting.textIn(topic));
            return new Variant(
                    topic.readQueues(),
                    topic.writeQueues(),
                    letters(topic.permission()),
                    settings,
                    topic.isFifo() ? "FIFO" : topic.messageType(),
                    brokerNames);
        }
    }

    /// One topic, with the settings of its first shard. `variants` has a single entry if all its shards agree.
    @JsonPropertyOrder({"topic", "readQueues", "writeQueues", "permission", "settings", "system", "variants"})
    record Row(
            String topic,
            int readQueues,
            int writeQueues,
            String permission,
            @JsonAnyGetter Map<String, String> settings,
            boolean system,
            List<Variant> variants) {
        static Row of(SortedMap<String, TopicConfig> onEach, boolean system) {
            var alike = new LinkedHashMap<Variant, List<String>>();
            onEach.forEach(
                    (broker, topic) -> alike.computeIfAbsent(Variant.of(topic, List.of()), _ -> new ArrayList<>())
                            .add(broker));
            var variants = alike.values().stream()
                    .map(brokers -> Variant.of(Objects.requireNonNull(onEach.get(brokers.getFirst())), brokers))
                    .toList();
            var first = variants.getFirst();
            return new Row(
                    onEach.firstEntry().getValue().name(),
                    first.readQueues,
                    first.writeQueues,
                    first.permission,
                    first.settings,
                    system,
                    variants);
        }
    }

    /// Returns a table with one row for each distinct configuration of each topic. Adds columns for the type and
    /// the broker names, unless every topic is the same on all shards.
    static TextTable table(List<Row> rows, int brokerCount) {
        boolean differ = rows.stream()
                .anyMatch(row -> row.variants.getFirst().brokerNames.size() < brokerCount);
        var columns = new ArrayList<>(List.of("TOPIC", "READ QUEUES", "WRITE QUEUES", "PERMISSION"));
        for (var setting : SETTINGS) columns.add(words(setting).toUpperCase(Locale.ROOT));
        if (differ) columns.addAll(List.of("TYPE", "BROKER NAMES"));
        return CommandContext.table(rows, columns, (table, row) -> {
            for (var each : row.variants) {
                var cells =
                        new ArrayList<Object>(List.of(row.topic, each.readQueues, each.writeQueues, each.permission));
                cells.addAll(each.settings.values());
                cells.add(each.type);
                cells.add(each.brokerNames.size() == brokerCount ? "all" : String.join(",", each.brokerNames));
                table.row(cells.subList(0, columns.size()).toArray());
            }
        });
    }

    static String words(Setting<?, ?> setting) {
        return setting.key().replace('-', ' ');
    }

    /// Returns the key in camel case.
    private static String field(Setting<?, ?> setting) {
        return Pattern.compile("-(.)")
                .matcher(setting.key())
                .replaceAll(dash -> dash.group(1).toUpperCase(Locale.ROOT));
    }

    private static String letters(int permission) {
        return (Permission.isReadable(permission) ? "R" : "-") + (Permission.isWritable(permission) ? "W" : "-");
    }
}
