// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.CleanUp;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.tools.wire.AckStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// Runs a `FloorServer` as a process, and sends it the bodies of a plan over one connection per log, from threads
/// that each wait for their acknowledgement as the official client's do. Thread-safe.
final class FloorLoad implements Load {
    private static final Duration STARTS_WITHIN = Duration.ofSeconds(60);
    private static final Duration LOOK = Duration.ofMillis(200);

    private final Path directory;
    private final BackgroundCommand server;
    private final CleanUp removal;
    private final List<FloorConnection> logs;

    private FloorLoad(Path directory, BackgroundCommand server, CleanUp removal, List<FloorConnection> logs) {
        this.directory = directory;
        this.server = server;
        this.removal = removal;
        this.logs = List.copyOf(logs);
    }

    static FloorLoad start(Path below, int logCount) throws ClusterException {
        var directory = TemporaryCluster.place(below, "trijet-floor-");
        TemporaryCluster.create(directory);
        var removal = CleanUp.of("remove-floor", () -> remove(directory));
        try (var listener = FloorServer.listen()) {
            var output = directory.resolve("log");
            var server =
                    BackgroundCommand.start(output, command(listener.socket().getLocalPort(), directory, logCount));
            var logs = new ArrayList<FloorConnection>();
            while (logs.size() < logCount) logs.add(new FloorConnection(accept(listener, server.process(), output)));
            return new FloorLoad(directory, server, removal, logs);
        } catch (IOException e) {
            removal.close();
            throw new ClusterException(
                    "the floor program did not start: " + e.getMessage(),
                    "it needs " + logCount * FloorServer.MEBIBYTES_PER_LOG + " MiB in " + below,
                    e);
        }
    }

    /// Fails with the program's output as soon as it has exited, and ends a program that does not connect in time.
    static SocketChannel accept(ServerSocketChannel listener, Process server, Path log) throws IOException {
        listener.socket().setSoTimeout((int) LOOK.toMillis());
        for (long look = 0; look < STARTS_WITHIN.dividedBy(LOOK) && server.isAlive(); look++) {
            try {
                return listener.socket().accept().getChannel().setOption(StandardSocketOptions.TCP_NODELAY, true);
            } catch (SocketTimeoutException _) {
                // It is still starting, or has exited.
            }
        }
        server.destroyForcibly();
        throw new IOException(Files.readString(log).lines().findFirst().orElse("it did not connect"));
    }

    private static List<String> command(int port, Path directory, int logCount) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:MaxDirectMemorySize=128m",
                "-cp",
                System.getProperty("java.class.path"),
                FloorServer.class.getName(),
                Integer.toString(port),
                directory.toString(),
                Integer.toString(logCount));
    }

    /// The server, to be measured. This load ends it.
    BenchTarget target() {
        var brokers = Map.of("floor", server.process().pid());
        var description = logs.size() == 1 ? "floor" : "floor with " + logs.size() + " logs";
        return new BenchTarget(
                "", "", brokers, description, LoadUser.ITSELF, Optional.empty(), Optional.of(directory), () -> {});
    }

    @Override
    public String client() {
        return "plain";
    }

    @Override
    public void run(LoadPlan plan, Tally tally) throws InterruptedException {
        var bodies = new byte[plan.batch() * plan.bodyBytes()];
        ThreadLocalRandom.current().nextBytes(bodies);
        LoadThreads.sendAll(plan, (_, count, startNanos) -> {
            var log = logs.get(ThreadLocalRandom.current().nextInt(logs.size()));
            boolean isStored = log.send(ByteBuffer.wrap(bodies, 0, count * plan.bodyBytes()))
                    .join();
            if (!isStored) tally.error("the floor program has ended");
            tally.add(isStored ? AckStatus.ACKNOWLEDGED : AckStatus.UNKNOWN, count, System.nanoTime() - startNanos);
        });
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
