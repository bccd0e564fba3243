// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Moves a directory onto its own small file system, backed by a file next to it, and back again.
///
/// The content is on disk at all times. After a crash or power failure during a move, `restore` completes the
/// operation. The directory must not be in use during a move. Needs `Prerequisite.VOLUME`.
///
/// ```
/// data/                   the directory: a mount point while it has moved
/// beside/data.volume.new  a file system under construction; never the valid content
/// beside/data.volume      the content if it is there; else
/// beside/data.back        the content if it is there; else
/// beside/data.aside       the content if it is there; else it is in the directory
/// ```
public final class SmallVolume {
    /// The maximum size of a directory that can be moved onto a volume.
    public static final long MAXIMUM_BYTES = 4L << 30;

    private static final String SUFFIX = ".volume";
    private static final String NEW = SUFFIX + ".new";
    private static final String ASIDE = ".aside";
    private static final String BACK = ".back";
    private static final List<String> SUFFIXES = List.of(SUFFIX, NEW, ASIDE, BACK);
    private static final long ROOM_BYTES = 64L << 20;
    private static final int PIECE_BYTES = 1 << 12;
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Path directory;
    private final Path beside;
    private final long maximumBytes;
    private final Path image;
    private final Path unfinished;
    private final Path aside;
    private final Path back;
    private final Path fill;

    /// Creates a volume for `directory`, whose name must not contain a dot. Its disk image is stored in the
    /// directory `beside`, which must be on the same file system.
    public SmallVolume(Path directory, Path beside) {
        this(directory, beside, MAXIMUM_BYTES);
    }

    /// Returns the volume for a node's data directory. Its backing file is stored next to the node's configuration.
    public static SmallVolume of(NodePlan node) {
        return new SmallVolume(node.data(), node.configFile().resolveSibling(""));
    }

    SmallVolume(Path directory, Path beside, long maximumBytes) {
        this.maximumBytes = maximumBytes;
        var name = directory.getFileName();
        this.directory = directory;
        this.beside = beside;
        this.image = beside.resolve(name + SUFFIX);
        this.unfinished = beside.resolve(name + NEW);
        this.aside = beside.resolve(name + ASIDE);
        this.back = beside.resolve(name + BACK);
        this.fill = directory.resolve("fill");
    }

    /// Returns the names of the directories that still need to be moved back from a volume. They are found from the
    /// disk images and temporary copies in the given directory.
    public static Set<String> leftIn(Path beside) throws IOException {
        if (!Files.isDirectory(beside)) return Set.of();
        try (var files = Files.list(beside)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> SUFFIXES.stream().anyMatch(name::endsWith))
                    .map(name -> name.substring(0, name.indexOf('.')))
                    .collect(Collectors.toSet());
        }
    }

    /// Returns whether the directory has been moved onto the volume, fully or partly, and must be moved back with
    /// `restore`.
    public boolean needsRestore() {
        return Stream.of(image, unfinished, aside, back).anyMatch(Files::exists);
    }

    /// Returns whether the directory's files are available at their normal path. Returns false in the middle of a
    /// move to or from the volume, or if the volume holds them but is not mounted.
    public boolean isInPlace() throws IOException {
        return Files.exists(image) ? isMounted() : Stream.of(aside, back).noneMatch(Files::exists);
    }

    /// Moves the content to a new file system with about 64 MiB free. On an `IOException`, the move is rolled back.
    public void move() throws IOException, InterruptedException {
        long bytes = allocated();
        if (bytes > maximumBytes)
            throw new IOException(directory + " holds " + bytes + " bytes, but at most " + maximumBytes
                    + " can be moved to a small disk: choose a node with less data,"
                    + " or discard all data with ./trijet up --fresh");
        try {
            createImage(bytes + bytes / 8 + ROOM_BYTES);
            Files.move(directory, aside, StandardCopyOption.ATOMIC_MOVE);
            Files.createDirectory(directory);
            mount(unfinished);
            ShortProcess.require("cp", "-a", aside + "/.", directory.toString());
            ShortProcess.require("sync", "-f", directory.toString());
            Files.move(unfinished, image, StandardCopyOption.ATOMIC_MOVE);
            fsyncNames();
        } catch (IOException e) {
            try {
                restore();
            } catch (IOException unfinishedToo) {
                e.addSuppressed(unfinishedToo);
            }
            throw e;
        }
        ClusterDirectory.deleteTree(aside);
    }

    /// Returns the disk space that the directory occupies. Sparse files occupy less than their size.
    private long allocated() throws IOException, InterruptedException {
        var output = ShortProcess.require("du", "-s", "-B1", directory.toString());
        return Long.parseLong(output.substring(0, output.indexOf('\t')));
    }

    private void createImage(long bytes) throws IOException, InterruptedException {
        long free = Files.getFileStore(beside).getUsableSpace();
        if (free < 2 * bytes)
            throw new IOException("a small disk needs " + ((2 * bytes) >> 20) + " MiB in " + beside + ", but only "
                    + (free >> 20) + " MiB are free");
        try (var file = FileChannel.open(
                unfinished,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
            file.write(ByteBuffer.allocate(1), bytes - 1);
        }
        // Reserve no blocks for root. `mount` deletes `lost+found`, so that the volume holds only the content.
        ShortProcess.require("mkfs.ext4", "-q", "-F", "-m", "0", unfinished.toString());
    }

    private void mount(Path file) throws IOException, InterruptedException {
        ShortProcess.require("mount", "-o", "loop", file.toString(), directory.toString());
        Files.deleteIfExists(directory.resolve("lost+found"));
    }

    /// Writes a filler file until the volume is full. The directory may be in use.
    public void fill() throws IOException {
        try (var channel = FileChannel.open(fill, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            var piece = ByteBuffer.allocate(PIECE_BYTES);
            while (true) channel.write(piece.rewind());
        } catch (IOException e) {
            if (Files.getFileStore(directory).getUsableSpace() > PIECE_BYTES) throw e;
        }
    }

    /// Deletes the filler file to free its space. The directory may be in use.
    public void empty() throws IOException {
        // Check first: on a read-only file system, even deleting a missing file fails.
        if (Files.exists(fill)) Files.delete(fill);
    }

    /// Moves the content back to the original file system, after a complete or an interrupted `move`. Does nothing
    /// if nothing was moved.
    public void restore() throws IOException, InterruptedException {
        if (Files.exists(image)) copyBack();
        if (Files.exists(back)) putBack(back);
        else if (Files.exists(aside)) putBack(aside);
        Files.deleteIfExists(unfinished);
    }

    /// Copies the content out of the volume and deletes the image. If the copy fails, the volume stays intact.
    private void copyBack() throws IOException, InterruptedException {
        ClusterDirectory.deleteTree(aside);
        ClusterDirectory.deleteTree(back);
        Files.createDirectories(directory);
        if (!isMounted()) mount(image);
        empty();
        // The kernel allows a read-only remount only once all writers are gone.
        runWithRetries("mount", "-o", "remount,ro", directory.toString());
        try {
            ShortProcess.require("cp", "-a", directory.toString(), back.toString());
            ShortProcess.require("sync", "-f", back.toString());
            fsyncNames();
        } catch (IOException e) {
            ShortProcess.require("mount", "-o", "remount,rw", directory.toString());
            throw e;
        }
        Files.delete(image);
        fsyncNames();
    }

    private void putBack(Path content) throws IOException, InterruptedException {
        if (isMounted()) runWithRetries("umount", directory.toString());
        ClusterDirectory.deleteTree(directory);
        Files.move(content, directory, StandardCopyOption.ATOMIC_MOVE);
        fsyncNames();
    }

    private boolean isMounted() throws IOException {
        return Files.exists(directory) && !Files.getFileStore(directory).equals(Files.getFileStore(beside));
    }

    /// Runs a command with retries, because the process that used the volume may take a moment to exit.
    private static void runWithRetries(String... line) throws IOException, InterruptedException {
        Polling.retry(RETRY_TIMEOUT, POLL, () -> ShortProcess.require(line));
    }

    private void fsyncNames() throws IOException {
        for (var place : List.of(beside, directory.toAbsolutePath().getParent())) {
            try (var names = FileChannel.open(place, StandardOpenOption.READ)) {
                names.force(true);
            }
        }
    }
}
