// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/// The files of a cluster's directory: `cluster.properties`, `secret`, and per node data, configuration and log.
///
/// `cluster.properties` is written last, after every node is formatted. A directory without it holds a cluster that was
/// never started, so formatting it again loses nothing.
public final class ClusterDirectory {
    private static final String IDENTITY = "cluster.properties";
    /// The cluster name to assume if the directory records none, as is the case for directories created by Trijet
    /// 0.1.
    private static final String LEGACY_NAME = "trijet";
    /// The file in a node's data directory that lists the members once they differ from the initial ones.
    private static final String LATER_NODES = "NODES";
    /// The marker file in the data directory of a node that has not joined a cluster yet.
    private static final String FORMING = "FORMING";
    private static final String SECRET = "secret";
    /// The subdirectory with the users and certificates of a lab's cluster.
    private static final String SECURITY = "security";
    private static final int SECRET_BYTES = 32;
    private static final Duration FORMATS_WITHIN = Duration.ofSeconds(60);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path directory;
    private final PeerAddresses peerAddresses;
    private final Map<String, String> settings;

    /// The cluster id and secret, known only to the members.
    record Keys(String clusterId, Path secretFile) {}

    public ClusterDirectory(Path directory) {
        this(directory, PeerAddresses.direct(), Map.of());
    }

    /// Creates a handle for a cluster's directory. `peerAddresses` gives the addresses at which members reach each
    /// other, and `settings` override the nodes' default configuration.
    public ClusterDirectory(Path directory, PeerAddresses peerAddresses, Map<String, String> settings) {
        this.directory = directory.toAbsolutePath().normalize();
        this.peerAddresses = peerAddresses;
        this.settings = Map.copyOf(settings);
    }

    /// The cluster that a directory belongs to. Its first `initialNodes` nodes are the initial members.
    public record Identity(String clusterId, String name, ClusterShape shape, int initialNodes) {
        private Identity with(ClusterShape other) {
            return new Identity(clusterId, name, other, initialNodes);
        }
    }

    public Path path() {
        return directory;
    }

    /// Returns the subdirectory in which `ClusterSecurity` stores the cluster's users and certificates.
    public static Path securityOf(Path directory) {
        return directory.resolve(SECURITY);
    }

    public Path secretFile() {
        return directory.resolve(SECRET);
    }

    /// Reads the cluster's identity; empty if the directory holds no cluster.
    public Optional<Identity> identity() throws ClusterException {
        var file = directory.resolve(IDENTITY);
        if (!Files.exists(file)) return Optional.empty();
        var values = new Properties();
        try (var reader = Files.newBufferedReader(file)) {
            values.load(reader);
            var shape = new ClusterShape(
                    ClusterMode.parse(required(values, "mode")),
                    Integer.parseInt(required(values, "nodes")),
                    Integer.parseInt(values.getProperty("groups", "1")),
                    ClusterPlan.Flush.valueOf(required(values, "flush")));
            return Optional.of(new Identity(
                    required(values, "cluster-id"),
                    values.getProperty("cluster", LEGACY_NAME),
                    shape,
                    Integer.parseInt(values.getProperty("initial-nodes", "" + shape.nodes()))));
        } catch (IOException | IllegalArgumentException e) {
            throw new ClusterException(
                    file + " cannot be parsed: " + e.getMessage(),
                    "restore the file, or discard the cluster's data with --fresh",
                    e);
        }
    }

    private static String required(Properties values, String key) {
        var value = values.getProperty(key);
        if (value == null) throw new IllegalArgumentException("'" + key + "' is missing");
        return value;
    }

    /// Prepares the directory for starting the planned cluster. Creates the cluster if there is none, throws if the
    /// directory holds a different one, and rewrites the nodes' configuration, because ports may have changed.
    ///
    /// Nodes whose data is missing are formatted again and rejoin as learners. Returns those nodes.
    public List<NodePlan> prepare(ClusterPlan plan, NodeCommand command) throws ClusterException, InterruptedException {
        try {
            Files.createDirectories(directory);
            var found = identity();
            if (found.isPresent()) {
                requireSame(found.get(), plan);
                return fit(plan, found.get(), command);
            }
            form(plan, command);
            return List.of();
        } catch (IOException e) {
            throw new ClusterException(
                    directory + " cannot be prepared: " + e.getMessage(),
                    "choose another directory with --data DIR",
                    e);
        }
    }

    private List<NodePlan> fit(ClusterPlan plan, Identity found, NodeCommand command)
            throws IOException, ClusterException, InterruptedException {
        var identity = found.with(plan.shape());
        writeConfigurations(plan.named(found.name()), identity);
        writeIdentity(identity);
        return formatWiped(plan, command);
    }

    /// Updates the directory for a changed number of nodes. Deletes any data of the added or removed nodes, which
    /// must not be running.
    public void resize(ClusterPlan plan, NodeCommand command) throws ClusterException, InterruptedException {
        var found = identity()
                .orElseThrow(() -> new ClusterException("no cluster found in " + directory, "start one first"));
        int size = plan.nodes().size();
        int before = found.shape().nodes();
        try {
            for (int i = Math.min(size, before); i < Math.max(size, before); i++)
                deleteTree(directory.resolve("n" + i));
            fit(plan, found, command);
        } catch (IOException e) {
            throw new ClusterException(
                    "the cluster in " + directory + " could not be resized to " + size + " nodes: " + e.getMessage(),
                    "check that the directory is writable and has free space",
                    e);
        }
    }

    /// Returns whether the node is formatted but has not joined a cluster yet.
    public static boolean isWaiting(NodePlan node) {
        return Files.exists(node.data().resolve(FORMING));
    }

    private void requireSame(Identity found, ClusterPlan plan) throws ClusterException {
        if (found.shape().hasSameData(plan.shape())) return;
        throw new ClusterException(
                directory + " holds a cluster of " + found.shape().describe() + ", not "
                        + plan.shape().describe(),
                "start it with its own settings (" + found.shape().options()
                        + "), choose another --data DIR, or discard it with --fresh");
    }

    private List<NodePlan> formatWiped(ClusterPlan plan, NodeCommand command)
            throws IOException, ClusterException, InterruptedException {
        var wiped = new ArrayList<NodePlan>();
        for (var node : plan.nodes()) if (isEmpty(node.data())) wiped.add(node);
        if (wiped.size() == plan.nodes().size()) {
            throw new ClusterException(
                    "the data of every node of the cluster in " + directory + " is missing",
                    "restore the data, or discard the rest of the cluster with --fresh");
        }
        if (!wiped.isEmpty()) format(wiped, command);
        return wiped;
    }

    private static boolean isEmpty(Path data) throws IOException {
        if (!Files.exists(data)) return true;
        try (var names = Files.list(data)) {
            return names.findAny().isEmpty();
        }
    }

    private void form(ClusterPlan plan, NodeCommand command)
            throws IOException, ClusterException, InterruptedException {
        requireOurs();
        for (var node : plan.nodes()) deleteTree(node.data());
        var identity = new Identity(
                randomHex(8), plan.cluster(), plan.shape(), plan.nodes().size());
        writeSecret();
        writeConfigurations(plan, identity);
        // One command formats all initial members, so that each learns the others' directory ids.
        format(plan.nodes(), command);
        writeIdentity(identity);
    }

    private void writeIdentity(Identity identity) throws IOException {
        var shape = identity.shape();
        boolean isResized = identity.initialNodes() != shape.nodes();
        var text = "cluster-id = " + identity.clusterId() + "\ncluster = " + identity.name() + "\nmode = "
                + shape.mode().word() + "\nflush = " + shape.flush() + "\nnodes = " + shape.nodes() + "\ngroups = "
                + shape.shardCount() + "\n" + (isResized ? "initial-nodes = " + identity.initialNodes() + "\n" : "");
        replace(directory.resolve(IDENTITY), text);
    }

    /// Throws if the directory contains files that do not belong to a cluster.
    private void requireOurs() throws IOException, ClusterException {
        try (var names = Files.list(directory)) {
            var foreignFile = names.filter(path -> !isOurs(path)).findFirst();
            if (foreignFile.isEmpty()) return;
            throw new ClusterException(
                    directory + " contains files that do not belong to a cluster, such as "
                            + foreignFile.get().getFileName(),
                    "choose an empty or new directory with --data DIR");
        }
    }

    private static boolean isOurs(Path path) {
        var name = String.valueOf(path.getFileName());
        return Set.of(IDENTITY, SECRET, SECURITY, "conf", "logs", "ledger", "other-clusters", "lab.lock")
                        .contains(name)
                || name.matches("n\\d");
    }

    /// Simulates a disk replacement: deletes a stopped node's data and formats the node again.
    public void replaceDisk(NodePlan node, NodeCommand command) throws ClusterException, InterruptedException {
        try {
            deleteTree(node.data());
            format(List.of(node), command);
        } catch (IOException e) {
            throw new ClusterException(node.data() + " could not be emptied and formatted: " + e.getMessage(), "", e);
        }
    }

    /// Deletes the cluster's files, and leaves any other files in the directory.
    public void discard() throws ClusterException {
        if (!Files.exists(directory)) return;
        try (var names = Files.list(directory)) {
            Files.deleteIfExists(directory.resolve(IDENTITY));
            for (var path : names.filter(ClusterDirectory::isOurs).toList()) {
                if (!path.endsWith("lab.lock")) deleteTree(path);
            }
        } catch (IOException e) {
            throw new ClusterException("could not completely delete " + directory + ": " + e.getMessage(), "", e);
        }
    }

    private void writeSecret() throws IOException {
        writePrivately(secretFile(), randomHex(SECRET_BYTES) + "\n");
    }

    /// Writes a file that only its owner can read and write.
    static void writePrivately(Path file, String text) throws IOException {
        Files.deleteIfExists(file);
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Files.writeString(Files.createFile(file, ownerOnly), text);
    }

    private void writeConfigurations(ClusterPlan plan, Identity identity) throws IOException {
        for (var node : plan.nodes()) {
            Files.createDirectories(node.configFile().getParent());
            var keys = new Keys(identity.clusterId(), secretFile());
            boolean knowsAll = knowsAll(node, plan.nodes().indexOf(node) < identity.initialNodes());
            var members = (knowsAll ? plan : plan.first(identity.initialNodes())).members(node, peerAddresses);
            replace(node.configFile(), NodeConfigFile.text(plan, node, members, keys, settings));
        }
    }

    /// Returns whether the node's configuration file may list all current members, rather than only the initial
    /// ones. An initial member refuses to start if its configuration names a member that its data directory does
    /// not record yet.
    private static boolean knowsAll(NodePlan node, boolean isInitial) throws IOException {
        return !isInitial || isEmpty(node.data()) || Files.exists(node.data().resolve(LATER_NODES));
    }

    private static void format(List<NodePlan> nodes, NodeCommand command)
            throws IOException, ClusterException, InterruptedException {
        var arguments = new ArrayList<String>(List.of("format"));
        for (var node : nodes) arguments.addAll(List.of("-c", node.configFile().toString()));
        var format = ShortProcess.run(command.line(arguments.toArray(String[]::new)), FORMATS_WITHIN);
        if (format.succeeded()) return;
        throw new ClusterException(
                "the data directories could not be formatted: " + format.output(),
                "see above; if that disk does not respond, choose another directory with --data DIR");
    }

    /// Replaces a file atomically: after a crash it has either the old or the new content.
    private static void replace(Path file, String content) throws IOException {
        var beside = file.resolveSibling(file.getFileName() + ".new");
        try (var channel = FileChannel.open(
                beside, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            var bytes = StandardCharsets.UTF_8.encode(content);
            while (bytes.hasRemaining()) channel.write(bytes);
            channel.force(true);
        }
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /// Deletes a directory recursively, if it exists.
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) return;
        try (var tree = Files.walk(root)) {
            tree.sorted(Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.delete(path);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    static String randomHex(int byteCount) {
        var bytes = new byte[byteCount];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
