// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.environment.Address;
import io.trijet.protocol.Limits;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.text.PlainLine;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet consume`: consumes through the official client, and prints one line for each message.
@Command(
        name = "consume",
        header = "Consume messages",
        description = "Consumes messages through the official client as consumer group GROUP, and commits its offsets.")
public final class ConsumeCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 500;
    private static final Duration CONNECT = Duration.ofSeconds(3);
    private static final int SHOWN_CHARS = 120;

    @Mixin
    private CommandContext context = new CommandContext();

    @Mixin
    private TopicArgument topic = new TopicArgument();

    @Option(
            names = "--wait-for-topic",
            description = "treat a missing topic as empty (default: fail if it is still missing after the idle time;"
                    + " without --idle, after 30s, or at once on a terminal)")
    private boolean waitsForTopic;

    @Option(names = "--group", paramLabel = "GROUP", description = "default: ${DEFAULT-VALUE}")
    private String group = "trijet-cli";

    @Option(names = "--tags", paramLabel = "A||B", description = "only messages with these tags (default: all)")
    private String tags = "*";

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "consume this many messages, and leave the rest for the next run (default: all)")
    private long count;

    @Option(
            names = "--idle",
            paramLabel = "TIME",
            converter = UnitOptions.TimeOrSeconds.class,
            description = "exit when no message has arrived for this long, such as 5s (default: never)")
    private Duration idle = Duration.ZERO;

    @Option(
            names = "--from-last",
            description = "a new group starts at the end of each queue that retention has shortened, and at the"
                    + " beginning of the others (default: always at the beginning)")
    private boolean fromLast;

    /// One message, printed as a line of JSON. Absent keys or tags are null.
    record Line(
            String broker,
            int queue,
            long offset,
            @Nullable String keys,
            @Nullable String tags,
            long storedAt,
            int size,
            String body) {}

    @Override
    public Integer call() throws Failure, InterruptedException {
        var name = topic.name();
        var fault = NameRules.validateGroup(group, Limits.DEFAULT);
        if (fault.isPresent()) throw new Failure(ExitCode.USAGE, fault.get().message(), "");
        var nameServers =
                reachable(Connections.parseNameServers(context.cluster().nameServers()));
        var cluster = Connections.admin(nameServers);
        boolean isNew = KnownNames.lacksTopic(cluster, name);
        if (isNew && !waitsForTopic && !IfExistsOption.isSetIn(System.getenv()))
            TopicWait.of(idle, Output.isTerminal()).await(cluster, name, context.output::report);
        var consumer = new DefaultLitePullConsumer(group, OwnCredentials.hook());
        consumer.setNamesrvAddr(nameServers);
        // All messages of a new topic were sent after this command started, so --from-last must not skip them.
        consumer.setConsumeFromWhere(
                fromLast && !isNew
                        ? ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET
                        : ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        try {
            subscribe(consumer, name);
            consumer.start();
            long seen = readAll(consumer).count();
            context.output.report("read " + seen + " messages");
            if (count == 0 || seen < count) warnOfLeaderless(nameServers);
            return count > 0 && seen < count ? ExitCode.NO : ExitCode.DONE;
        } catch (MQClientException | IllegalStateException e) {
            throw new Failure(
                    ExitCode.UNREACHABLE, "the client failed to start: " + e.getMessage(), "check --cluster", e);
        } finally {
            consumer.shutdown();
        }
    }

    private void subscribe(DefaultLitePullConsumer consumer, String name) throws Failure {
        try {
            consumer.subscribe(name, tags);
        } catch (MQClientException e) {
            throw new Failure(
                    ExitCode.USAGE, "--tags '" + tags + "' is not a valid filter", "use 'A||B', or '*' for all", e);
        }
    }

    /// Warns if a shard has no leader, because it may hold messages that were not delivered.
    private void warnOfLeaderless(String nameServers) throws Failure {
        var leaderless = Connections.admin(nameServers).leaderless();
        if (!leaderless.isEmpty())
            context.output.report(
                    "warning: no leader for " + String.join(", ", leaderless) + ", so more messages may be waiting");
    }

    /// Returns the name servers that currently accept connections. At startup the official client picks one at
    /// random, and fails if that one is down.
    static String reachable(List<Address> nameServers) throws Failure {
        var found = new StringJoiner(";");
        var reasons = new StringJoiner("; ");
        for (var address : nameServers) {
            try (var _ = OwnCredentials.connect(address, CONNECT)) {
                found.add(address.toString());
            } catch (IOException e) {
                reasons.add(address + ": " + e.getMessage());
            }
        }
        if (found.length() > 0) return found.toString();
        throw new Failure(
                ExitCode.UNREACHABLE,
                "no name server is responding (" + reasons + ")",
                "start a cluster (in a checkout: ./trijet up), or specify one with --cluster");
    }

    private ReadMessages readAll(DefaultLitePullConsumer consumer) {
        var read = new ReadMessages(count);
        long lastNanos = System.nanoTime();
        while (!read.isComplete() && !isIdle(lastNanos)) {
            var messages = consumer.poll(POLL_MILLIS);
            if (messages.isEmpty()) continue;
            show(read.take(messages));
            lastNanos = System.nanoTime();
        }
        // Commit explicit offsets, because the client would commit whole batches, including unprinted messages.
        if (read.count() > 0) consumer.commit(read.next(), true);
        return read;
    }

    private boolean isIdle(long lastNanos) {
        return idle.isPositive()
                && Duration.ofNanos(System.nanoTime() - lastNanos).compareTo(idle) > 0;
    }

    private void show(List<MessageExt> messages) {
        for (var message : messages) {
            var line = line(message);
            if (context.output.isJson()) context.output.line(line);
            else context.output.out().println(text(line));
        }
        context.output.out().flush();
    }

    static Line line(MessageExt message) {
        var body = message.getBody();
        return new Line(
                message.getBrokerName(),
                message.getQueueId(),
                message.getQueueOffset(),
                message.getKeys(),
                message.getTags(),
                message.getStoreTimestamp(),
                body.length,
                new String(body, StandardCharsets.UTF_8));
    }

    static String text(Line line) {
        var body = line.body().length() > SHOWN_CHARS ? line.body().substring(0, SHOWN_CHARS) + "..." : line.body();
        return PlainLine.of(line.broker() + "/" + line.queue() + " offset " + line.offset() + "  "
                + CommandContext.time(line.storedAt()) + "  " + body);
    }
}
