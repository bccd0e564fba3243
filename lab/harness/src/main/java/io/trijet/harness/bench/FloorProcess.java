// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.CleanUp;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.machine.BackgroundCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A running `FloorServer` with its temporary directory. `logs` are its connections to the harness, one for each log.
record FloorProcess(
        FloorOptions options, Path directory, BackgroundCommand server, CleanUp removal, List<SocketChannel> logs)
        implements AutoCloseable {
    private static final Duration STARTS_WITHIN = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String OUTPUT = "log";

    static FloorProcess start(Path below, FloorOptions options) throws ClusterException {
        var directory = TemporaryCluster.place(below, "trijet-floor-");
        TemporaryCluster.create(directory);
        var removal = CleanUp.of("remove-floor", () -> remove(directory));
        try (var listener = FloorServer.listen()) {
            var output = directory.resolve(OUTPUT);
            var server =
                    BackgroundCommand.start(output, command(listener.socket().getLocalPort(), directory, options));
            var logs = new ArrayList<SocketChannel>();
            while (logs.size() < options.logs()) logs.add(accept(listener, server.process(), output));
            return new FloorProcess(options, directory, server, removal, List.copyOf(logs));
        } catch (IOException e) {
            removal.close();
            throw new ClusterException(
                    "the floor program did not start: " + e.getMessage(),
                    "it needs " + options.logs() * FloorServer.MEBIBYTES_PER_LOG + " MiB in " + below,
                    e);
        }
    }

    /// Accepts a connection from the server process. Throws with the process's output as soon as it exits, and
    /// kills the process if it does not connect in time.
    static SocketChannel accept(ServerSocketChannel listener, Process server, Path log) throws IOException {
        listener.socket().setSoTimeout((int) POLL_INTERVAL.toMillis());
        for (long look = 0; look < STARTS_WITHIN.dividedBy(POLL_INTERVAL) && server.isAlive(); look++) {
            try {
                return listener.socket().accept().getChannel().setOption(StandardSocketOptions.TCP_NODELAY, true);
            } catch (SocketTimeoutException _) {
                // The server is still starting, or has exited.
            }
        }
        server.destroyForcibly();
        throw new IOException(firstLine(log).orElse("it did not connect"));
    }

    private static List<String> command(int port, Path directory, FloorOptions options) {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:MaxDirectMemorySize=192m",
                "-cp",
                System.getProperty("java.class.path"),
                FloorServer.class.getName(),
                Integer.toString(port),
                directory.toString()));
        command.addAll(options.arguments());
        return command;
    }

    /// Returns the first line of the server's output, which explains a failure, or empty if there is none or it is
    /// unreadable.
    Optional<String> firstOutput() {
        try {
            return firstLine(directory.resolve(OUTPUT));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Optional<String> firstLine(Path file) throws IOException {
        return Files.readString(file).lines().findFirst();
    }

    /// Returns the server as a benchmark target. Closing the target does not stop the server.
    BenchTarget target(String nameServers) {
        var brokers = Map.of("floor", server.process().pid());
        var description = options.describe();
        return new BenchTarget(
                nameServers,
                "",
                brokers,
                description,
                LoadUser.PROCESS_USER,
                Optional.empty(),
                Optional.empty(),
                Optional.of(directory),
                () -> {});
    }

    @Override
    public void close() {
        try {
            server.end();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            removal.close();
        }
    }

    private static void remove(Path directory) {
        try {
            ClusterDirectory.deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
