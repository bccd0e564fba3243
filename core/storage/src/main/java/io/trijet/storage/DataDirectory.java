// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A node's data directory: its identity (`VERSION`), its lock (`LOCK`), and a directory per shard.
///
/// `VERSION` is readable text, one `key=value` per line; the last line is a checksum over the others.
public final class DataDirectory {
    /// The format that this version writes and reads.
    public static final int FORMAT = 1;

    static final String VERSION = "VERSION";
    static final String LOCK = "LOCK";
    private static final String SHARD = "group-";
    /// The levels of subdirectories in a shard's directory.
    private static final int SHARD_DEPTH = 2;

    /// Identity that a data directory gets when it is formatted. `directoryId` is random, so a wiped disk counts as
    /// another member. `mode` is the replication mode's name in lower case. `shards` are ordered by number.
    public record Identity(
            String clusterId, String node, long directoryId, String mode, long segmentBytes, List<String> shards) {
        public Identity {
            shards = List.copyOf(shards);
            for (var text : new String[] {clusterId, node, mode}) check(text, "=");
            for (var shard : shards) check(shard, "=,");
        }

        private static void check(String text, String forbidden) {
            if (text.chars().anyMatch(c -> c < ' ' || forbidden.indexOf(c) >= 0))
                throw new IllegalArgumentException("'" + text + "' contains a character that is not allowed");
        }
    }

    /// Advice for the operator of a node that cannot use its data directory. Following it loses no data, in any
    /// replication mode and whatever the state of the other nodes.
    public static final String REPLACEMENT = "Delete nothing. If the other nodes are running and have a leader,"
            + " move this data directory aside, run 'trijet format' and start the node:"
            + " it replicates their data. Otherwise keep the directory," + " and see recovery.md in the documentation";

    private DataDirectory() {}

    /// Returns the directory's identity, or empty if it is not formatted. Throws an `IOException` with advice if
    /// `VERSION` is corrupt or has an unsupported format.
    public static Optional<Identity> identity(Disk root) throws IOException {
        if (!root.exists(VERSION)) return Optional.empty();
        var text = new String(root.read(VERSION).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
        int last = text.lastIndexOf("checksum=");
        var values = parse(text);
        // The format is checked first, because another format may use a different checksum.
        String format = values.getOrDefault("format", "");
        if (format.matches("[0-9]+") && !format.equals(String.valueOf(FORMAT)))
            throw new IOException("the data directory has format " + format + ", but this version reads format "
                    + FORMAT + ": start the version that wrote it");
        boolean sound = last >= 0 && values.getOrDefault("checksum", "").equals(checksum(text.substring(0, last)));
        if (!sound) throw new IOException("the file VERSION in the data directory is damaged. " + REPLACEMENT);
        try {
            return Optional.of(new Identity(
                    value(values, "cluster-id"),
                    value(values, "node"),
                    Long.parseUnsignedLong(value(values, "incarnation"), 16),
                    value(values, "mode"),
                    Long.parseLong(value(values, "segment-bytes")),
                    shards(values)));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the file VERSION in the data directory is invalid (" + e.getMessage() + "). " + REPLACEMENT, e);
        }
    }

    /// Throws if the directory is already formatted.
    public static void checkUnformatted(Disk root) throws IOException {
        var found = identity(root);
        if (found.isPresent()) throw new IOException("the data directory is already formatted, for " + found.get());
    }

    /// Formats an empty directory, durable on return. Rejects a directory that has an identity.
    public static void format(Disk root, Identity identity) throws IOException {
        checkUnformatted(root);
        write(root, identity);
    }

    private static void write(Disk root, Identity identity) throws IOException {
        String text = "format=" + FORMAT
                + "\ncluster-id=" + identity.clusterId()
                + "\nnode=" + identity.node()
                + "\nincarnation=" + Long.toHexString(identity.directoryId())
                + "\nmode=" + identity.mode()
                + "\nsegment-bytes=" + identity.segmentBytes()
                + "\ngroups=" + String.join(",", identity.shards()) + "\n";
        String whole = text + "checksum=" + checksum(text) + "\n";
        root.replace(VERSION, MemorySegment.ofArray(whole.getBytes(StandardCharsets.UTF_8)));
    }

    /// Removes the identity of a directory that holds no data yet, so that it can be formatted for another
    /// cluster.
    public static void forget(Disk root) throws IOException {
        if (!root.exists(VERSION)) return;
        root.delete(VERSION);
        root.fsyncNames();
    }

    /// Replaces the shard list in the directory's identity, durably. The old list must be a prefix of `shards`.
    public static void grow(Disk root, Identity found, List<String> shards) throws IOException {
        write(
                root,
                new Identity(
                        found.clusterId(),
                        found.node(),
                        found.directoryId(),
                        found.mode(),
                        found.segmentBytes(),
                        shards));
    }

    /// Locks the directory for this process and compares its identity with the expected one. The directory id is
    /// not compared, and an empty expected cluster id matches any. Returns the stored identity, or throws an
    /// `IOException` with advice on a mismatch.
    public static Identity take(Disk root, Identity expected, String holder) throws IOException {
        return take(root, expected, List.of(), holder);
    }

    /// Locks the directory and checks its identity like the other overload. `added` names the shards that were
    /// added to the running cluster, which may still be missing from the end of the directory's shard list.
    public static Identity take(Disk root, Identity expected, Collection<String> added, String holder)
            throws IOException {
        if (!root.lock(LOCK, holder)) {
            throw new IOException("the data directory is in use by another process (" + holderOf(root)
                    + "): stop that process first, or give this node its own directory");
        }
        var found = identity(root)
                .orElseThrow(
                        () -> new IOException(
                                "the data directory is not formatted: is its disk mounted? 'trijet format' prepares a new one"));
        if (!expected.clusterId().isEmpty()) compare("cluster id", found.clusterId(), expected.clusterId());
        compare("node", found.node(), expected.node());
        compare("mode", found.mode(), expected.mode());
        compare("segment size", String.valueOf(found.segmentBytes()), String.valueOf(expected.segmentBytes()));
        boolean isOlder = found.shards().isEmpty() && expected.shards().size() == 1;
        if (!isOlder && !lacksOnly(added, found.shards(), expected.shards()))
            compare(
                    "groups",
                    String.join(",", found.shards()),
                    String.join(",", expected.shards()),
                    " ('trijet broker add' adds one to a running cluster)");
        fsyncNames(root);
        return found;
    }

    /// Makes every file name durable. The previous process may have died between changing a directory and its
    /// fsync, and a power failure must not undo what this process is about to rely on.
    private static void fsyncNames(Disk root) throws IOException {
        root.fsyncTree(0);
        for (int number = 0; hasShard(root, number); number++)
            shard(root, number).fsyncTree(SHARD_DEPTH);
    }

    private static boolean lacksOnly(Collection<String> added, List<String> found, List<String> expected) {
        // A directory that was formatted before shards had names contains the first shard.
        int count = Math.max(1, found.size());
        return count < expected.size()
                && (found.isEmpty() || expected.subList(0, count).equals(found))
                && added.containsAll(expected.subList(count, expected.size()));
    }

    private static String holderOf(Disk root) throws IOException {
        if (!root.exists(LOCK)) return "its name is unknown";
        return new String(root.read(LOCK).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8).strip();
    }

    private static void compare(String what, String found, String expected) throws IOException {
        compare(what, found, expected, "");
    }

    private static void compare(String what, String found, String expected, String hint) throws IOException {
        if (found.equals(expected)) return;
        throw new IOException("the data directory was formatted for " + what + " " + found
                + ", but this node is configured for " + expected + hint
                + ": use another directory, the previous configuration, or --fresh, which discards this data");
    }

    /// Returns the directory of one shard's log, indexes and checkpoints.
    public static Disk shard(Disk root, int shardNumber) throws IOException {
        return root.directory(SHARD + shardNumber);
    }

    public static boolean hasShard(Disk root, int shardNumber) {
        return root.hasDirectory(SHARD + shardNumber);
    }

    private static Map<String, String> parse(String text) {
        var values = new LinkedHashMap<String, String>();
        text.lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) values.put(line.substring(0, equals), line.substring(equals + 1));
        });
        return values;
    }

    /// Returns the shard names. The list is empty for a directory that was formatted before shards had names, which
    /// contains one shard.
    private static List<String> shards(Map<String, String> values) {
        var names = values.get("groups");
        return names == null ? List.of() : List.of(names.split(",", -1));
    }

    private static String value(Map<String, String> values, String key) throws IOException {
        var value = values.get(key);
        if (value == null) throw new IOException("the file VERSION in the data directory lacks the key " + key);
        return value;
    }

    private static String checksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
