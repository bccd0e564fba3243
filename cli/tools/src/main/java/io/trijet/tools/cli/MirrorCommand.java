// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.mirror.Mirror;
import io.trijet.tools.mirror.MirrorMetrics;
import io.trijet.tools.mirror.MirrorSite;
import io.trijet.tools.mirror.QueueStatus;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet mirror`: copies topics of one running cluster to another until it is stopped.
@Command(
        name = "mirror",
        header = "Copy topics to another cluster, until stopped",
        description = {
            "Copies messages, and how far consumer groups are, from a running cluster to another, until it is stopped.",
            "Both may be of Trijet or RocketMQ. Two mirrors may run in opposite directions: no copy is copied back.",
            "It goes on where it was when it is started again. docs/mirror.md has the details."
        })
public final class MirrorCommand implements Callable<Integer> {
    private static final Duration TELLS_EVERY = Duration.ofSeconds(10);
    private static final Duration LOOKS_EVERY = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int TRIES = 5;
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(1);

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
            description = "names with *, separated by commas (default: all but those of the system)")
    private String topics = "*";

    @Option(
            names = "--groups",
            paramLabel = "NAMES",
            description = "consumer groups whose progress is copied (default: all)")
    private String groups = "*";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "tells mirrors apart that copy into one topic (default: ${DEFAULT-VALUE})")
    private String name = "mirror";

    @Option(
            names = "--bytes-per-second",
            paramLabel = "N",
            description = "copy no faster (default: as fast as it goes)")
    private long bytesPerSecond;

    @Option(names = "--once", description = "end as soon as nothing waits to be copied")
    private boolean once;

    @Option(
            names = "--metrics",
            paramLabel = "FILE.prom",
            description = "write figures there for the textfile collector of Prometheus' node_exporter")
    private Optional<Path> metrics = Optional.empty();

    @Option(
            names = "--from-user-file",
            paramLabel = "FILE",
            description = "accessKey and secretKey for the source (default: as TRIJET_CREDENTIALS says)")
    private Optional<Path> fromUser = Optional.empty();

    @Option(names = "--to-user-file", paramLabel = "FILE", description = "the same for the destination")
    private Optional<Path> toUser = Optional.empty();

    /// All queues together; `behindSeconds` is that of the slowest. `waiting` leaves out the `unknownQueues`.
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
                    "%d topics: %,d messages copied (%,.1f MiB), %s, %.1f s behind",
                    topics,
                    copied,
                    bytes / (double) (1 << 20),
                    unknownQueues == 0
                            ? String.format(Locale.ROOT, "%,d wait", waiting)
                            : "not known how many wait in " + unknownQueues + " queues",
                    behindSeconds);
            if (gone > 0) text += String.format(Locale.ROOT, ", %,d deleted at the source before their turn", gone);
            return troubles.isEmpty() ? text : text + "\n  " + String.join("\n  ", troubles);
        }
    }

    @Override
    public Integer call() throws Failure, InterruptedException {
        var wish = Failure.checked(
                () -> new Mirror.Wish(name, topics, groups, bytesPerSecond),
                "trijet mirror --help explains the options");
        try (var mirror = Mirror.start(site(from, fromUser), site(to, toUser), wish, output::tell)) {
            var hook = Thread.ofPlatform().unstarted(mirror::close);
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                if (patiently(mirror::look) == 0) output.tell("no topic of the source matches yet: " + topics);
                run(mirror);
            } finally {
                removeHook(hook);
            }
        }
        return ExitCode.DONE;
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // It runs already.
        }
    }

    private void run(Mirror mirror) throws Failure, InterruptedException {
        long toldNanos = System.nanoTime();
        long lookedNanos = toldNanos;
        while (!(once && mirror.isCaughtUp())) {
            Thread.sleep(POLL);
            long now = System.nanoTime();
            if (now - toldNanos < TELLS_EVERY.toNanos()) continue;
            toldNanos = now;
            if (now - lookedNanos >= LOOKS_EVERY.toNanos()) {
                lookedNanos = now;
                attempt(mirror::look);
            }
            attempt(() -> {
                mirror.copyProgress();
                return 0;
            });
            tell(mirror.status());
        }
        tell(mirror.status());
        // Nobody copies it later, so whoever takes over must hear if it fails.
        patiently(() -> {
            mirror.copyProgress();
            return 0;
        });
    }

    /// An election, or the route of a new topic, is waited for.
    private static int patiently(Step step) throws Failure, InterruptedException {
        for (int left = TRIES - 1; ; left--) {
            try {
                return step.take();
            } catch (Failure e) {
                if (left == 0) throw e;
                Thread.sleep(BETWEEN_TRIES);
            }
        }
    }

    private interface Step {
        int take() throws Failure, InterruptedException;
    }

    /// A cluster that cannot be asked now is asked again later: copying goes on.
    private void attempt(Step step) throws InterruptedException {
        try {
            step.take();
        } catch (Failure e) {
            output.tell("trijet: " + e.getMessage());
        }
    }

    private void tell(List<QueueStatus> queues) {
        var progress = Progress.of(queues);
        if (output.isJson()) output.line(progress);
        else output.tell(progress.toText());
        if (metrics.isEmpty()) return;
        try {
            new MirrorMetrics(metrics.get(), name).write(queues);
        } catch (IOException e) {
            output.tell("trijet: " + metrics.get() + " cannot be written: " + e.getMessage());
        }
    }

    private static MirrorSite site(String nameServers, Optional<Path> userFile) throws Failure {
        var addresses = Connections.parseNameServers(nameServers);
        if (userFile.isEmpty()) return new MirrorSite(nameServers, new ClusterAdmin(addresses), OwnCredentials.hook());
        var user = CredentialsFile.read(userFile.get());
        return new MirrorSite(
                nameServers, new ClusterAdmin(addresses, OwnCredentials.identityOf(user)), OwnCredentials.hookOf(user));
    }
}
