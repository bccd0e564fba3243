// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import io.trijet.api.ClusterAddress;
import io.trijet.broker.backup.BackupRejectedException;
import io.trijet.broker.backup.BackupRun;
import io.trijet.broker.backup.FailoverSource;
import io.trijet.config.ConfigException;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.protocol.text.Units;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `trijet backup`: copies a running cluster to a directory.
@Command(
        name = "backup",
        header = "Back up a running cluster to a directory",
        mixinStandardHelpOptions = true,
        description = {
            "Backs up a running cluster to a directory: messages, topics, consumer groups and offsets.",
            "If the directory has an earlier or interrupted backup of the cluster,"
                    + " only what is missing is copied. 'trijet restore' creates a new cluster from a backup.",
            "Exit code 0: the backup is complete. 75: it is incomplete;"
                    + " run the same command to resume. The previous backup remains valid."
        })
public final class BackupCommand implements Callable<Integer> {
    private static final int DONE = 0;
    private static final int TRY_AGAIN = 75;
    /// The response timeout. It is long because a node that is recovering a long log responds late; a node that is
    /// down already fails when connecting.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(40);

    private static final List<String> OWN_NODES =
            List.of("http://127.0.0.1:8071", "http://127.0.0.1:8072", "http://127.0.0.1:8073");

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Parameters(paramLabel = "DIR", description = "The backup directory, new or existing.")
    private Path directory = Path.of("");

    @Option(
            names = "--cluster",
            paramLabel = "ADDRESS",
            description = "The cluster: URLs of its nodes, or a node's configuration file.")
    private Optional<String> cluster = Optional.empty();

    @Option(
            names = "--url",
            paramLabel = "URL",
            split = ",",
            description = "HTTP URLs of the nodes; if one is unreachable the others are used (default:"
                    + " from -c or TRIJET_URL, or http://127.0.0.1:8071 to 8073)")
    private List<String> urls = List.of();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Configuration of this machine's node, for the nodes' addresses and"
                    + " whether they use https (default: /etc/trijet/trijet.conf, if it exists).")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            split = ",",
            description = "Copy of the file http-token from the data directory of a node on another machine.")
    private List<Path> tokenFiles = List.of();

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "How long to wait for a node from which the backup can continue (default: ${DEFAULT-VALUE}).")
    private String wait = "60s";

    @Option(
            names = "--without-leader",
            description = "Back up what the nodes have even if a broker name has no leader."
                    + " The backup may then lack acknowledged messages.")
    private boolean isLeaderless;

    @Override
    public Integer call() throws ConfigException {
        var access = new NodeHttp.Access(tokenFiles, System.getenv());
        var longestWait = option("--patience", wait, time -> Units.duration(time, ChronoUnit.SECONDS));
        var nodes = urls(new BackupAddresses(access, OWN_NODES)).stream()
                .map(url -> new NodeHttp(url, RESPONSE_TIMEOUT, access))
                .toList();
        var waitPolicy = new FailoverSource.WaitPolicy(
                longestWait, new SystemClock(), BackupCommand::pause, BackupCommand::report);
        var source = new FailoverSource(nodes.stream().map(HttpNode::new).toList(), waitPolicy, !isLeaderless);
        try (var thread = LogThreads.start()) {
            // Contact the cluster first, so that no directory is created if it does not respond.
            source.cluster();
            try (var disk = FileDisk.at(directory)) {
                var bar = new ProgressLine(System.err);
                var manifest = new BackupRun(source, disk, thread, bar).run(Instant.now());
                var state = isLeaderless
                        ? " has what the nodes had, and may lack acknowledged messages: "
                        : " is complete: ";
                System.out.println("backup of cluster " + manifest.cluster() + state + directory + ", "
                        + manifest.shards().size() + " broker names, " + bar.copied() + " new");
                return DONE;
            }
        } catch (BackupRejectedException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            report(String.valueOf(e.getMessage()));
            System.err.println("trijet: the backup is incomplete; run the same command to resume it");
            return TRY_AGAIN;
        } finally {
            nodes.forEach(NodeHttp::close);
        }
    }

    private List<String> urls(BackupAddresses addresses) throws ConfigException {
        for (var url : urls)
            if (!url.matches("https?://.+"))
                throw new ParameterException(
                        command.commandLine(), "--url '" + url + "' is not a valid URL: use http://HOST:8071");
        if (cluster.isEmpty()) return urls.isEmpty() ? addresses.find(file) : urls;
        if (!urls.isEmpty() || file.isPresent())
            throw new ParameterException(command.commandLine(), "--cluster cannot be combined with --url or -c");
        return addresses.of(option("--cluster", cluster.get(), ClusterAddress::parse));
    }

    private <T> T option(String name, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    command.commandLine(), name + ": " + e.getMessage() + ", was '" + text + "'", e);
        }
    }

    static void pause(Duration time) throws IOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static void report(String text) {
        text.lines().forEach(line -> System.err.println("trijet: " + line));
    }
}
