// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.text.TextTable;
import io.trijet.tools.apply.ReservedSize;
import io.trijet.tools.apply.ReservedTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/// Topics as `trijet topic list` shows them. Pure.
final class TopicListing {
    private static final List<String> COLUMNS =
            List.of("TOPIC", "READ QUEUES", "WRITE QUEUES", "PERMISSION", "RETENTION", "RETENTION SIZE");

    private TopicListing() {}

    /// The settings that a topic has on the listed shards. `retention` and `retentionSize` are empty unless the
    /// topic sets them.
    record Variant(
            int readQueues,
            int writeQueues,
            String permission,
            String retention,
            String retentionSize,
            String type,
            List<String> brokerNames) {
        static Variant of(TopicConfig topic, List<String> brokerNames) {
            return new Variant(
                    topic.readQueues(),
                    topic.writeQueues(),
                    letters(topic.permission()),
                    ReservedTime.of(topic),
                    ReservedSize.of(topic),
                    topic.isFifo() ? "FIFO" : topic.attributes().getOrDefault("message.type", ""),
                    brokerNames);
        }
    }

    /// One topic, with the settings of its first shard. `variants` has a single entry if all its shards agree.
    record Row(
            String topic,
            int readQueues,
            int writeQueues,
            String permission,
            String retention,
            String retentionSize,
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
                    first.retention,
                    first.retentionSize,
                    system,
                    variants);
        }
    }

    /// Returns a table with one row for each distinct configuration of each topic. Adds columns for the type and
    /// the broker names, unless every topic is the same on all shards.
    static TextTable table(List<Row> rows, int brokerCount) {
        boolean differ = rows.stream()
                .anyMatch(row -> row.variants.getFirst().brokerNames.size() < brokerCount);
        var columns = new ArrayList<>(COLUMNS);
        if (differ) columns.addAll(List.of("TYPE", "BROKER NAMES"));
        return CommandContext.table(rows, columns, (table, row) -> {
            for (var each : row.variants) {
                var cells = List.<Object>of(
                        row.topic,
                        each.readQueues,
                        each.writeQueues,
                        each.permission,
                        each.retention,
                        each.retentionSize,
                        each.type,
                        each.brokerNames.size() == brokerCount ? "all" : String.join(",", each.brokerNames));
                table.row(cells.subList(0, columns.size()).toArray());
            }
        });
    }

    private static String letters(int permission) {
        return (Permission.isReadable(permission) ? "R" : "-") + (Permission.isWritable(permission) ? "W" : "-");
    }
}
