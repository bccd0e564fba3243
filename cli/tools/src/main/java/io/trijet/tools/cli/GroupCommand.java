// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.text.Units;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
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

    /// The settings that `create` can give a group.
    static final class GroupOptions {
        @Option(
                names = "--ordered",
                negatable = true,
                description = "deliver each queue in order to version 5 and POP consumers")
        private @Nullable Boolean ordered;

        @Option(
                names = "--max-retries",
                paramLabel = "COUNT",
                description = "how often a failed message comes again before it is a dead letter")
        private @Nullable Integer maxRetries;

        @Option(
                names = "--retry-delays",
                paramLabel = "TIME",
                split = ",",
                description = "the delay before each retry, such as 1s,10s,5m; the last one is repeated")
        private List<String> delays = new ArrayList<>();

        JsonObject changes() throws Failure {
            var changes = JsonObject.builder();
            if (ordered != null) changes.put("consumeMessageOrderly", ordered.booleanValue());
            if (maxRetries != null) changes.put("retryMaxTimes", maxRetries.longValue());
            if (!delays.isEmpty()) changes.put("groupRetryPolicy", policy());
            return changes.build();
        }

        private JsonObject policy() throws Failure {
            try {
                return new GroupRetryPolicy.Customized(delays.stream()
                                .map(Units::duration)
                                .map(Duration::toMillis)
                                .toList())
                        .toJson();
            } catch (MalformedJsonException | IllegalArgumentException e) {
                throw new Failure(
                        ExitCode.USAGE, String.valueOf(e.getMessage()), "write --retry-delays as 1s,10s,5m", e);
            }
        }
    }

    @Command(
            description =
                    "Creates a group with default settings. With options, a group that exists keeps its other settings.")
    int create(@Mixin BrokerContext context, @Parameters(paramLabel = GROUP) String group, @Mixin GroupOptions options)
            throws Failure {
        var changes = options.changes();
        var known = changes.members().isEmpty()
                ? List.<GroupConfig>of()
                : context.admin().groups();
        var before = known.stream().filter(each -> each.name().equals(group)).findFirst();
        context.admin()
                .createGroup(before.orElseGet(() -> GroupConfig.named(group)).with(changes));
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
