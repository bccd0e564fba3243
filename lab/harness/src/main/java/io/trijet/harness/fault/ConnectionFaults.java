// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.environment.Address;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.cluster.SilentConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Faults of a node's connections and file descriptors: more clients than it can accept, and clients that never finish
/// a frame.
final class ConnectionFaults {
    private static final String COMPLAINT = "Too many open files";
    /// A low file descriptor limit: the 512 that a node reserves for itself (`files-kept`), plus 100 for client
    /// connections.
    private static final long FEW_FILES = 612;

    private static final int EXTRA_CONNECTIONS = 1_000;
    private static final int HALF_FRAMES = 5_000;

    private ConnectionFaults() {}

    /// Exhausts a node's file descriptors: lowers its soft limit to the number in use, then opens extra
    /// connections. Needs no root, because the hard limit is unchanged. The effect is checked in the node's log.
    static Injection noFiles(FaultScene stage, NodePlan node) throws IOException, InterruptedException {
        long complaintsBefore = stage.countInLog(node, COMPLAINT);
        limitFiles(stage.process(node), openFiles(stage.process(node)));
        var clients = StalledClients.connect(node, 20);
        return new Injection(() -> stage.countInLog(node, COMPLAINT) > complaintsBefore, () -> {
            clients.close();
            liftLimit(stage.process(node));
            stage.start(node);
        });
    }

    private static long openFiles(NodeProcess process) throws IOException {
        try (var open = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
            return open.count();
        }
    }

    /// Lowers a node's file descriptor limit, and opens more connections than it allows. All should connect, and
    /// the node should then close most of them.
    static Injection fewFiles(FaultScene stage, NodePlan node) throws IOException, InterruptedException {
        limitFiles(stage.process(node), FEW_FILES);
        var clients = StalledClients.connect(node, EXTRA_CONNECTIONS);
        return new Injection(
                () -> {
                    int openCount = clients.openCount();
                    stage.report(openCount + " of " + EXTRA_CONNECTIONS + " extra connections were accepted");
                    return clients.open().size() == EXTRA_CONNECTIONS && openCount < FEW_FILES;
                },
                () -> {
                    clients.close();
                    liftLimit(stage.process(node));
                });
    }

    /// Opens thousands of connections that each send an incomplete frame, which the node must buffer. Most should
    /// still be open when the fault ends, because a node waits 30 s for the rest of a frame.
    static Injection halfFrames(FaultScene stage, NodePlan node) {
        var clients = StalledClients.connect(node, HALF_FRAMES);
        return new Injection(
                () -> {
                    int openCount = clients.openCount();
                    stage.report(openCount + " of " + HALF_FRAMES + " connections with a partial frame are still open");
                    return openCount > HALF_FRAMES / 2;
                },
                clients::close);
    }

    /// Connections to a node's broker port that each send only the start of a frame. A single thread handles them
    /// all.
    private record StalledClients(List<SilentConnection> open) {
        /// The start of a 512-byte frame, truncated within its header.
        private static final byte[] HALF = {0, 0, 2, 0, 0, 0, 1, 0, '{', '"', 'c', 'o', 'd', 'e', '"'};

        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

        /// Opens up to `count` connections. Stops at the first failure, for example if the node is down.
        static StalledClients connect(NodePlan node, int count) {
            var broker = Address.parse(node.brokerAddress());
            var open = new ArrayList<SilentConnection>();
            try {
                while (open.size() < count) {
                    var connection = SilentConnection.open(broker, CONNECT_TIMEOUT);
                    open.add(connection);
                    connection.write(HALF);
                }
            } catch (IOException e) {
                // The caller sees the failure from the size of `open`.
            }
            return new StalledClients(open);
        }

        /// Returns the number of connections that the node has not closed.
        int openCount() {
            return (int) open.stream().filter(SilentConnection::isOpen).count();
        }

        void close() throws IOException {
            for (var connection : open) connection.close();
        }
    }

    /// Sets the node's soft limit on open files and sockets, which needs no root.
    private static void limitFiles(NodeProcess process, long files) throws IOException, InterruptedException {
        prlimit(process, "--nofile=" + files + ":");
    }

    /// Raises the soft limit on open files to the hard limit.
    private static void liftLimit(NodeProcess process) throws IOException, InterruptedException {
        if (!process.isAlive()) return;
        var hard = prlimit(process, "--nofile", "--raw", "--noheadings", "--output", "HARD");
        prlimit(process, "--nofile=" + hard + ":");
    }

    private static String prlimit(NodeProcess process, String... what) throws IOException, InterruptedException {
        var line = new ArrayList<>(List.of("prlimit", "--pid", Long.toString(process.pid())));
        line.addAll(List.of(what));
        return ShortProcess.require(line.toArray(String[]::new));
    }
}
