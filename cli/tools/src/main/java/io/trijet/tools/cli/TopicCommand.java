// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.apply.PresentState;
import io.trijet.tools.apply.ReservedSize;
import io.trijet.tools.apply.ReservedTime;
import io.trijet.tools.apply.TopicChange;
import io.trijet.tools.cli.TopicListing.Row;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.TopicAdmin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet topic list|describe|create|delete|status`.
@Command(
        name = "topic",
        header = "List and change topics",
        subcommands = DescribeTopicCommand.class,
        description = "Lists and changes topics.")
public final class TopicCommand {
    private static final String TOPIC = "TOPIC";
    private static final String QUEUES = "the number of queues on each broker name; if it is reduced,"
            + " the other queues stay readable (default: 8, or the current number)";
    private static final int NEW_QUEUES = 8;
    private static final String RETENTION =
            "how long its messages are retained, such as 12h or 30d; default: the retention of the nodes' log";
    private static final String SIZE = "the space that its messages may use on each broker name,"
            + " such as 10GiB; the oldest are deleted first; default: unlimited";
    private static final String EVERYWHERE = "also create an existing topic on the broker names that lack it";

    @Command(description = "Lists all topics with their queues.")
    int list(
            @Mixin CommandContext context,
            @Option(names = "--all", description = "include system, retry and dead-letter topics") boolean all)
            throws Failure {
        var admin = context.admin();
        var system = admin.systemTopics();
        var byBroker = admin.topicsByBroker();
        var topics = new TreeSet<String>();
        for (var each : byBroker.values()) topics.addAll(each.keySet());
        var rows = topics.stream()
                .map(topic -> Row.of(
                        TopicAdmin.onEach(topic, byBroker), system.contains(topic) || PresentState.isOfSystem(topic)))
                .filter(row -> all || !row.system())
                .toList();
        context.output.print(rows, () -> {
            var table = TopicListing.table(rows, byBroker.size());
            int hidden = topics.size() - rows.size();
            return hidden == 0 ? table.toString() : table + "and " + hidden + " system topics: --all shows them\n";
        });
        return ExitCode.DONE;
    }

    /// The settings that `create` takes. What is not given stays as it is.
    static final class Wanted {
        @Option(names = "--queues", paramLabel = "N", description = QUEUES)
        private Optional<Integer> queues = Optional.empty();

        @Option(names = "--retention", paramLabel = "TIME", description = RETENTION)
        private Optional<String> retention = Optional.empty();

        @Option(names = "--retention-size", paramLabel = "SIZE", description = SIZE)
        private Optional<String> size = Optional.empty();

        @Option(names = "--all-broker-names", description = EVERYWHERE)
        private boolean isEverywhere;

        @Option(
                names = "--broker-name",
                paramLabel = "NAME",
                description = "create or change it on this broker name only")
        private Optional<String> broker = Optional.empty();

        @Option(
                names = "--type",
                paramLabel = "TYPE",
                description = "the message type that version 5 clients may send:"
                        + " ${COMPLETION-CANDIDATES} (default: all except priorities)")
        private Optional<Type> type = Optional.empty();

        enum Type {
            NORMAL,
            FIFO,
            DELAY,
            TRANSACTION,
            PRIORITY,
            MIXED
        }

        /// The change of the topic's attributes.
        String attributes() throws Failure {
            var changes = new ArrayList<String>();
            if (retention.isPresent())
                changes.add(Failure.checked(() -> ReservedTime.change(retention.get()), "write --retention 30d"));
            if (size.isPresent())
                changes.add(Failure.checked(() -> ReservedSize.change(size.get()), "write --retention-size 10GiB"));
            type.ifPresent(kind -> changes.add("+" + TopicConfig.MESSAGE_TYPE + "=" + kind));
            return String.join(",", changes);
        }

        TopicChange change(String topic, SortedMap<String, SortedMap<String, TopicConfig>> byBroker) throws Failure {
            var before = TopicAdmin.onEach(topic, byBroker);
            var model = before.isEmpty()
                    ? TopicConfig.of(topic, queues.orElse(NEW_QUEUES), Permission.READ_WRITE)
                    : before.firstEntry().getValue();
            var after = new TreeMap<>(before);
            for (var name : brokers(before.keySet(), byBroker.keySet())) {
                var known = before.getOrDefault(name, model);
                after.put(name, typed(with(queues.map(known::withWriteQueues).orElse(known), retention, size)));
            }
            return new TopicChange(topic, before, after);
        }

        Set<String> brokers(Set<String> having, Set<String> all) throws Failure {
            if (broker.isEmpty()) return having.isEmpty() || isEverywhere ? all : having;
            if (all.contains(broker.get()) && !isEverywhere) return Set.of(broker.get());
            throw new Failure(
                    ExitCode.USAGE,
                    "--broker-name must be one of " + all + ", and cannot be combined with --all-broker-names",
                    "trijet broker list shows them");
        }

        private TopicConfig typed(TopicConfig topic) {
            var attributes = new TreeMap<>(topic.attributes());
            type.ifPresent(kind -> attributes.put(TopicConfig.MESSAGE_TYPE, kind.name()));
            return topic.withAttributes(attributes);
        }
    }

    @Command(description = "Creates a topic, or changes it on the broker names that have it.")
    int create(
            @Mixin CommandContext context,
            @Parameters(paramLabel = TOPIC) String topic,
            @Mixin Wanted wanted,
            @Mixin Confirmation confirmation)
            throws Failure {
        var attributes = wanted.attributes();
        var cluster = context.admin();
        var change = wanted.change(topic, cluster.topicsByBroker());
        confirmation.ask(TopicChange.warnings(List.of(change), cluster), context.output::report);
        // In one step, because repeating an interrupted command would not add the other broker names.
        if (change.before().isEmpty() && wanted.broker.isEmpty())
            cluster.createMissingTopic(change.after().firstEntry().getValue());
        var admin = TopicAdmin.of(cluster);
        for (var each : change.after().entrySet())
            if (wanted.broker.orElse(each.getKey()).equals(each.getKey()))
                admin.put(each.getKey(), each.getValue(), attributes);
        var row = Row.of(change.after(), false);
        var readable = row.readQueues() > row.writeQueues() ? " (consumers read " + row.readQueues() + ")" : "";
        var kept = wanted.retention.map(time -> ", retention " + time).orElse("")
                + wanted.size.map(limit -> ", retention size " + limit).orElse("");
        var where = change.after().size() < admin.leaders().size()
                ? ", on " + String.join(", ", change.after().keySet()) + " only"
                : "";
        return context.done(row, "topic " + topic + " has " + row.writeQueues() + " queues" + readable + kept + where);
    }

    /// The topic as it is after that change of its attributes.
    private static TopicConfig with(TopicConfig topic, Optional<String> retention, Optional<String> size) {
        var timed = retention
                .flatMap(ReservedTime::canonical)
                .map(time -> ReservedTime.with(topic, time))
                .orElse(topic);
        return size.flatMap(ReservedSize::canonical)
                .map(limit -> ReservedSize.with(timed, limit))
                .orElse(timed);
    }

    @Command(description = "Deletes a topic. Its messages can no longer be read.")
    int delete(
            @Mixin CommandContext context,
            @Parameters(paramLabel = TOPIC) String topic,
            @Option(names = "--if-exists", description = "do not fail if the topic does not exist") boolean mayLack,
            @Mixin Confirmation confirmation)
            throws Failure {
        var cluster = context.admin();
        var change = new TopicChange(
                topic, TopicAdmin.onEach(topic, cluster.topicsByBroker()), Collections.emptySortedMap());
        if (change.before().isEmpty()) {
            context.done(new Deletion(topic, false), "topic " + topic + " does not exist; nothing was deleted");
            return mayLack ? ExitCode.DONE : ExitCode.NO;
        }
        confirmation.ask(TopicChange.warnings(List.of(change), cluster), context.output::report);
        cluster.deleteTopic(topic);
        return context.done(new Deletion(topic, true), "topic " + topic + " deleted");
    }

    /// The result of `delete`.
    record Deletion(String deleted, boolean existed) {}

    /// One queue, as it is shown.
    record QueueRow(
            @JsonProperty("group") String brokerName, int queue, long min, long max, long messages, long lastUpdate) {}

    @Command(description = "Shows the offset range of each queue of a topic.")
    int status(@Mixin CommandContext context, @Parameters(paramLabel = TOPIC) String topic) throws Failure {
        var rows = context.admin().topicStats(topic).entrySet().stream()
                .map(entry -> new QueueRow(
                        entry.getKey().brokerName(),
                        entry.getKey().queueId(),
                        entry.getValue().minOffset(),
                        entry.getValue().maxOffset(),
                        entry.getValue().maxOffset() - entry.getValue().minOffset(),
                        entry.getValue().lastUpdateTimestamp()))
                .toList();
        return context.list(
                rows,
                List.of("BROKER", "QUEUE", "MIN OFFSET", "MAX OFFSET", "MESSAGES", "LAST MESSAGE"),
                (table, row) -> table.row(
                        row.brokerName(),
                        row.queue(),
                        row.min(),
                        row.max(),
                        row.messages(),
                        CommandContext.time(row.lastUpdate())));
    }
}
