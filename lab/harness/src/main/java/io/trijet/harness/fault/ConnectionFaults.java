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
    /// What a node keeps for itself (`files-kept`), and a hundred clients.
    private static final long FEW_FILES = 612;

    private static final int CROWD = 1_000;
    private static final int HALF_FRAMES = 5_000;

    private ConnectionFaults() {}

    /// A node that has reached its limit of open files: its soft limit is set to what it has open, and
    /// strangers connect. Needs no root, for the hard limit stays. The node says so.
    static Injection noFiles(FaultScene stage, NodePlan node) throws IOException, InterruptedException {
        long complaintsBefore = stage.countInLog(node, COMPLAINT);
        limitFiles(stage.process(node), openFiles(stage.process(node)));
        var strangers = Strangers.come(node, 20);
        return new Injection(() -> stage.countInLog(node, COMPLAINT) > complaintsBefore, () -> {
            strangers.leave();
            liftLimit(stage.process(node));
            stage.start(node);
        });
    }

    private static long openFiles(NodeProcess process) throws IOException {
        try (var open = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
            return open.count();
        }
    }

    /// A node that may open few files, and strangers that want more connections than that. All come, and most
    /// are turned away.
    static Injection fewFiles(FaultScene stage, NodePlan node) throws IOException, InterruptedException {
        limitFiles(stage.process(node), FEW_FILES);
        var strangers = Strangers.come(node, CROWD);
        return new Injection(
                () -> {
                    int standing = strangers.standing();
                    stage.report(standing + " of " + CROWD + " extra connections were accepted");
                    return strangers.open().size() == CROWD && standing < FEW_FILES;
                },
                () -> {
                    strangers.leave();
                    liftLimit(stage.process(node));
                });
    }

    /// Thousands of connections that hold room and never finish what they begin to say. Most are still there
    /// in the end: a node lets a frame take half a minute.
    static Injection halfFrames(FaultScene stage, NodePlan node) {
        var strangers = Strangers.come(node, HALF_FRAMES);
        return new Injection(
                () -> {
                    int standing = strangers.standing();
                    stage.report(standing + " of " + HALF_FRAMES + " connections with a partial frame are still open");
                    return standing > HALF_FRAMES / 2;
                },
                strangers::leave);
    }

    /// Connections to a node's broker port, each with the beginning of a frame of which no more comes. Needs
    /// one thread.
    private record Strangers(List<SilentConnection> open) {
        /// A frame of 512 bytes begins, and stops within its header.
        private static final byte[] HALF = {0, 0, 2, 0, 0, 0, 1, 0, '{', '"', 'c', 'o', 'd', 'e', '"'};

        private static final Duration PATIENCE = Duration.ofSeconds(2);

        /// Where nobody accepts any more, as at a node that is gone, the rest stays away.
        static Strangers come(NodePlan node, int count) {
            var broker = Address.parse(node.brokerAddress());
            var open = new ArrayList<SilentConnection>();
            try {
                while (open.size() < count) {
                    var connection = SilentConnection.open(broker, PATIENCE);
                    open.add(connection);
                    connection.say(HALF);
                }
            } catch (IOException e) {
                // The caller sees the failure from the size of `open`.
            }
            return new Strangers(open);
        }

        /// How many are not closed by the node.
        int standing() {
            return (int) open.stream().filter(SilentConnection::stands).count();
        }

        void leave() throws IOException {
            for (var connection : open) connection.close();
        }
    }

    /// How many files and sockets a node may have open: its soft limit, for which no root is needed.
    private static void limitFiles(NodeProcess process, long files) throws IOException, InterruptedException {
        prlimit(process, "--nofile=" + files + ":");
    }

    /// Back to the hard limit.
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
