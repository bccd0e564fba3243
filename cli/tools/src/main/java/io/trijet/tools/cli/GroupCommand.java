// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.tools.exit.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet group list|create|delete|status`.
@Command(
        name = "group",
        header = "List and change consumer groups",
        description = "Looks at and changes consumer groups.")
public final class GroupCommand {
    private static final String GROUP = "GROUP";

    /// One group, as it is shown.
    record Row(String group, boolean consumes, boolean broadcasts, boolean orderly, int maxRetries) {}

    @Command(description = "All groups with their settings.")
    int list(@Mixin BrokerContext context) throws Failure {
        var rows = context.admin().groups().stream()
                .map(group -> new Row(
                        group.name(),
                        group.consumeEnabled(),
                        group.broadcastEnabled(),
                        group.orderly(),
                        group.maxRetries()))
                .sorted(Comparator.comparing(Row::group))
                .toList();
        return context.list(
                rows,
                List.of(GROUP, "CONSUMES", "MAY BROADCAST", "ORDERLY", "MAX RETRIES"),
                (table, row) ->
                        table.row(row.group(), row.consumes(), row.broadcasts(), row.orderly(), row.maxRetries()));
    }

    @Command(description = "Makes a group with default settings.")
    int create(@Mixin BrokerContext context, @Parameters(paramLabel = GROUP) String group) throws Failure {
        context.admin().createGroup(GroupConfig.named(group));
        return context.done(Map.of("created", group), "group " + group + " is there");
    }

    @Command(description = "Deletes a group.")
    int delete(
            @Mixin BrokerContext context,
            @Parameters(paramLabel = GROUP) String group,
            @Option(names = "--with-offsets", description = "forget how far it was, too") boolean withOffsets)
            throws Failure {
        context.admin().deleteGroup(group, withOffsets);
        return context.done(Map.of("deleted", group), "group " + group + " is deleted");
    }

    /// One queue of a group, as it is shown.
    record QueueRow(
            String topic, String group, int queue, long brokerOffset, long consumerOffset, long lag, long last) {}

    @Command(description = "How far a group is, queue by queue.")
    int status(@Mixin BrokerContext context, @Parameters(paramLabel = GROUP) String group) throws Failure {
        var rows = context.admin().consumeStats(group).entrySet().stream()
                .map(entry -> new QueueRow(
                        entry.getKey().topic(),
                        entry.getKey().brokerName(),
                        entry.getKey().queueId(),
                        entry.getValue().brokerOffset(),
                        entry.getValue().consumerOffset(),
                        entry.getValue().brokerOffset() - entry.getValue().consumerOffset(),
                        entry.getValue().lastTimestamp()))
                .toList();
        return context.list(
                rows,
                List.of("TOPIC", "BROKER", "QUEUE", "BROKER OFFSET", "CONSUMER OFFSET", "LAG", "LAST"),
                (table, row) -> table.row(
                        row.topic(),
                        row.group(),
                        row.queue(),
                        row.brokerOffset(),
                        row.consumerOffset(),
                        row.lag(),
                        CommandContext.time(row.last())));
    }
}
