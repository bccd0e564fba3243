// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.environment.Tuning;
import io.trijet.mirror.Mirror;
import io.trijet.mirror.QueueStatus;
import io.trijet.mirror.SiteException;
import io.trijet.protocol.text.Units;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.mirror.MirrorMetrics;
import io.trijet.tools.mirror.MirrorRuntime;
import io.trijet.tools.takeover.RemoteCluster;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet mirror`: copies topics from one running cluster to another until it is stopped.
@Command(
        name = "mirror",
        header = "Copy topics to another cluster, until stopped",
        description = {
            "Copies messages and consumer group offsets from a" + " running cluster to another, until it is stopped.",
            "Either cluster may be Trijet or RocketMQ. Two mirrors may run in"
                    + " opposite directions: a mirrored message is copied back only if its original is lost.",
            "After a restart the mirror resumes where it stopped. docs/mirror.md has the details."
        })
public final class MirrorCommand implements Callable<Integer> {
    @Mixin
    private Output output = new Output();

    @Option(names = "--from", paramLabel = "HOST:PORT;...", required = true, description = "name servers of the source")
    private String from = "";

    @Option(
            names = "--to",
            paramLabel = "HOST:PORT;...",
            required = true,
            description = "name servers of the destination")
    private String to = "";

    @Option(
            names = "--topics",
            paramLabel = "NAMES",
            description = "topic names, with * as a wildcard, separated by commas (default: all except system topics)")
    private String topics = "*";

    @Option(
            names = "--groups",
            paramLabel = "NAMES",
            description = "consumer groups whose offsets are copied (default: all)")
    private String groups = "*";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "distinguishes mirrors that copy into the same topic (default: ${DEFAULT-VALUE})")
    private String name = "mirror";

    @Option(
            names = "--bytes-per-second",
            paramLabel = "SIZE",
            converter = UnitOptions.ByteRate.class,
            description = "the maximum rate, such as 10MB (default: unlimited)")
    private long bytesPerSecond;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "how often to report progress and copy the groups' offsets (default: ${DEFAULT-VALUE})")
    private String interval = "10s";

    @Option(
            names = "--copy-back",
            paramLabel = "NAMES",
            description =
                    "mirrors whose copies are copied if the destination lacks the original (default: those whose --from overlaps this --to)")
    private Optional<String> copyBack = Optional.empty();

    @Option(names = "--once", description = "exit as soon as nothing is left to copy")
    private boolean once;

    @Option(
            names = "--metrics",
            paramLabel = "FILE.prom",
            description = "write metrics to this file, for the textfile collector of Prometheus' node_exporter")
    private Optional<Path> metrics = Optional.empty();

    @Option(
            names = "--from-user-file",
            paramLabel = "FILE",
            description = "file with the accessKey and secretKey for the source (default: TRIJET_CREDENTIALS)")
    private Optional<Path> fromUser = Optional.empty();

    @Option(names = "--to-user-file", paramLabel = "FILE", description = "the same for the destination")
    private Optional<Path> toUser = Optional.empty();

    /// The mirror's progress over all queues. `behindSeconds` is the lag of the slowest queue. `waiting` counts the
    /// messages still to copy, and `unknownQueues` the queues whose backlog is unknown.
    record Progress(
            int topics,
            long copied,
            long bytes,
            long waiting,
            long unknownQueues,
            double behindSeconds,
            long gone,
            List<String> troubles) {
        static Progress of(List<QueueStatus> queues) {
            return new Progress(
                    (int) queues.stream().map(QueueStatus::topic).distinct().count(),
                    queues.stream().mapToLong(QueueStatus::copied).sum(),
                    queues.stream().mapToLong(QueueStatus::bytes).sum(),
                    queues.stream()
                            .mapToLong(queue -> Math.max(0, queue.waiting()))
                            .sum(),
                    queues.stream().filter(queue -> queue.waiting() < 0).count(),
                    queues.stream().mapToLong(QueueStatus::behindMillis).max().orElse(0) / 1e3,
                    queues.stream().mapToLong(QueueStatus::gone).sum(),
                    queues.stream()
                            .filter(queue -> !queue.trouble().isEmpty())
                            .map(queue ->
                                    queue.topic() + " " + queue.broker() + "/" + queue.queue() + ": " + queue.trouble())
                            .limit(3)
                            .toList());
        }

        String toText() {
            var text = String.format(
                    Locale.ROOT,
                    "%d %s: %,d messages copied (%,.1f MiB), %s, %.1f s behind",
                    topics,
                    topics == 1 ? "topic" : "topics",
                    copied,
                    bytes / (double) (1 << 20),
                    unknownQueues == 0
                            ? String.format(Locale.ROOT, "%,d pending", waiting)
                            : "backlog unknown in " + unknownQueues + " queues",
                    behindSeconds);
            if (gone > 0)
                text += String.format(Locale.ROOT, ", %,d deleted at the source before they were copied", gone);
            return troubles.isEmpty() ? text : text + "\n  " + String.join("\n  ", troubles);
        }
    }

    @Override
    public Integer call() throws Failure, InterruptedException {
        var options = Failure.checked(
                () -> new Mirror.Options(name, topics, groups, bytesPerSecond, Units.duration(interval), copyBack),
                "trijet mirror --help explains the options");
        var source = cluster(from, fromUser);
        var destination = cluster(to, toUser);
        requireTwo(source, destination);
        try (var runtime = new MirrorRuntime()) {
            var reporting = new ProgressPrinter();
            var mirror = new Mirror(
                    options,
                    runtime.site(source.nameServers(), source.caller()),
                    runtime.site(destination.nameServers(), destination.caller()),
                    runtime,
                    reporting,
                    Tuning.STANDARD);
            runtime.await(once ? mirror::runOnce : mirror::run, MirrorCommand::hint);
            requireNamed(reporting.topics);
            return ExitCode.DONE;
        }
    }

    /// Throws if the source and the destination are the same cluster. An unreachable cluster passes, because the
    /// mirror waits for it.
    private static void requireTwo(RemoteCluster source, RemoteCluster destination) throws Failure {
        boolean isOne = !Collections.disjoint(source.nameServers(), destination.nameServers());
        try {
            var leaders = isOne ? Map.of() : source.ownLeaders();
            isOne |= !leaders.isEmpty() && leaders.equals(destination.ownLeaders());
        } catch (Failure _) {
            return;
        }
        if (isOne)
            throw new Failure(
                    ExitCode.USAGE,
                    "--from and --to are the same cluster",
                    "specify the name servers of the other site");
    }

    /// Throws if a topic listed in `--topics` was not copied. Exit code 0 is an operator's signal to switch over,
    /// so a misspelt topic must not produce it.
    private void requireNamed(Set<String> copied) throws Failure {
        var missing = Stream.of(topics.split(",", -1))
                .map(String::strip)
                .filter(topic -> !topic.isEmpty() && !topic.contains("*") && !copied.contains(topic))
                .toList();
        if (!missing.isEmpty())
            throw new Failure(
                    ExitCode.NO,
                    "the source has no topic to copy that matches " + String.join(", ", missing),
                    "the other topics of --topics are copied; trijet topic list shows the names");
    }

    private static String hint(SiteException.Kind kind) {
        return switch (kind) {
            case UNREACHABLE -> "are both clusters up, and are --from and --to their name servers?";
            case BUSY -> "try again in a moment";
            case FORBIDDEN -> "specify authorized users with --from-user-file and --to-user-file";
            case NOT_FOUND, REFUSED -> "fix that, or remove it from --topics or --groups";
        };
    }

    private final class ProgressPrinter implements Mirror.Listener {
        /// The topics in the latest progress report.
        private volatile Set<String> topics = Set.of();

        @Override
        public void note(String text) {
            output.report(text);
        }

        @Override
        public void report(long askedNanos, List<QueueStatus> queues) {
            topics = queues.stream().map(QueueStatus::topic).collect(Collectors.toSet());
            print(queues);
        }
    }

    private void print(List<QueueStatus> queues) {
        var progress = Progress.of(queues);
        if (output.isJson()) output.line(progress);
        else output.report(progress.toText());
        if (metrics.isEmpty()) return;
        try {
            new MirrorMetrics(metrics.get(), name).write(queues);
        } catch (IOException e) {
            output.report("trijet: " + metrics.get() + " cannot be written: " + e.getMessage());
        }
    }

    private static RemoteCluster cluster(String nameServers, Optional<Path> userFile) throws Failure {
        var user = userFile.isEmpty()
                ? OwnCredentials.identity()
                : OwnCredentials.identityOf(CredentialsFile.read(userFile.get()));
        return new RemoteCluster(Connections.parseNameServers(nameServers), user);
    }
}
