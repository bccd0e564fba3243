// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Lane;
import io.trijet.runtime.pagecache.CleanupThread;
import io.trijet.runtime.pagecache.ColdReads;
import io.trijet.runtime.pagecache.SharedChannel;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// The files of one directory, as a `Disk`.
///
/// Must not be called by a thread that can be interrupted, because an interrupt closes a `FileChannel` for all
/// its users. Only lanes, fsync threads and command line tools call it; the HTTP server asks a lane.
public final class FileDisk implements Disk, AutoCloseable {
    /// Copy-on-write file systems.
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");

    private static final Set<StandardOpenOption> NEW =
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<StandardOpenOption> KEPT =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<StandardOpenOption> REPLACED =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);

    private final Path directory;
    private final FileStore store;
    private final NewFiles newFiles;
    private final ColdReads coldReads;
    private final FsyncThread flusher;
    private final FsyncThread.Syncable names = this::fsyncNames;

    /// The channels of the lock files. They must stay open until `close`, because POSIX releases a process's lock
    /// as soon as it closes *any* descriptor of the file.
    private final List<FileChannel> lockFiles = new ArrayList<>();

    /// The options with which existing files are opened.
    private final Set<StandardOpenOption> access;

    private final long reserveBytes;

    private FileDisk(Path directory, Set<StandardOpenOption> access, long reserveBytes) throws IOException {
        this.directory = directory;
        this.access = access;
        this.reserveBytes = reserveBytes;
        this.store = Files.getFileStore(directory);
        this.coldReads = new ColdReads(store.type());
        this.newFiles = NewFiles.in(directory);
        this.flusher = new FsyncThread(directory.getFileName().toString());
    }

    /// Opens the directory, or creates it.
    public static FileDisk at(Path directory) throws IOException {
        return at(directory, DiskPurpose.DEFAULT_RESERVE_BYTES);
    }

    /// Opens or creates a directory in which logs leave `reserveBytes` free.
    public static FileDisk at(Path directory, long reserveBytes) throws IOException {
        var absolute = directory.toAbsolutePath().normalize();
        if (!Files.isDirectory(absolute)) {
            NewFiles.createDirectories(absolute);
            var parent = absolute.getParent();
            if (parent != null) fsyncDirectory(parent);
        }
        return new FileDisk(absolute, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE), reserveBytes);
    }

    /// Opens an existing directory read-only, because its medium or its permissions may forbid writing.
    public static FileDisk readOnly(Path directory) throws IOException {
        return new FileDisk(
                directory.toAbsolutePath().normalize(),
                Set.of(StandardOpenOption.READ),
                DiskPurpose.DEFAULT_RESERVE_BYTES);
    }

    /// Returns the directory's path, for use in messages.
    public Path path() {
        return directory;
    }

    private Path file(String name) {
        return directory.resolve(FileNames.checked(name));
    }

    @Override
    public DiskFile create(String name, long size) throws IOException {
        var path = file(name);
        var channel = FileChannel.open(path, NEW, NewFiles.FILE_PERMISSIONS);
        try {
            newFiles.assignOwner(path);
            if (size > 0) channel.write(ByteBuffer.allocate(1), size - 1);
            return wrap(path, channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        var path = file(name);
        coldReads.checkLookup(path);
        return wrap(path, FileChannel.open(path, access));
    }

    private RealFile wrap(Path path, FileChannel channel) {
        return new RealFile(new SharedChannel(path, channel, store), coldReads, flusher);
    }

    @Override
    public boolean exists(String name) {
        var path = file(name);
        coldReads.checkLookup(path);
        return Files.isRegularFile(path);
    }

    @Override
    public List<String> names() throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(FileNames.REPLACING))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void replace(String name, MemorySegment content) throws IOException {
        var target = file(name);
        var replacing = directory.resolve(name + FileNames.REPLACING);
        try (var channel = FileChannel.open(replacing, REPLACED, NewFiles.FILE_PERMISSIONS)) {
            newFiles.assignOwner(replacing);
            var source = content.asByteBuffer();
            while (source.hasRemaining()) channel.write(source);
            channel.force(true);
        }
        move(replacing, target);
        fsyncNames();
    }

    @Override
    public MemorySegment read(String name) throws IOException {
        var path = file(name);
        if (!coldReads.isAttempt()) return MemorySegment.ofArray(Files.readAllBytes(path));
        coldReads.checkLookup(path);
        try (var whole = wrap(path, FileChannel.open(path))) {
            var content = MemorySegment.ofArray(new byte[Math.toIntExact(whole.size())]);
            whole.read(0, content);
            return content;
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        move(file(from), file(to));
    }

    private void move(Path from, Path to) throws IOException {
        try (var _ = CleanupThread.hold(to, store)) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        var path = file(name);
        try (var _ = CleanupThread.hold(path, store)) {
            Files.deleteIfExists(path);
        }
    }

    @Override
    public void delete(String name, Lane lane, Runnable deleted, Consumer<IOException> failed) {
        CleanupThread.delete(file(name), lane, deleted, failed);
    }

    @Override
    public void fsyncNames() throws IOException {
        fsyncDirectory(directory);
    }

    @Override
    public void fsyncNames(Lane lane, Fsynced fsynced) {
        flusher.fsync(names, lane, fsynced);
    }

    @Override
    public void fsyncTree(int depth) throws IOException {
        fsyncTree(directory, depth);
    }

    private static void fsyncTree(Path directory, int depth) throws IOException {
        fsyncDirectory(directory);
        if (depth == 0) return;
        try (var subdirectories = Files.newDirectoryStream(directory, Files::isDirectory)) {
            // A mount point may contain directories that are not the node's, such as `lost+found`.
            for (var below : subdirectories)
                if (Files.isReadable(below) && Files.isWritable(below)) fsyncTree(below, depth - 1);
        }
    }

    private static void fsyncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public boolean hasDirectory(String name) {
        return Files.isDirectory(file(name));
    }

    @Override
    public Disk directory(String name) throws IOException {
        boolean isReadOnly = !access.contains(StandardOpenOption.WRITE);
        if (isReadOnly) return readOnly(file(name));
        var below = at(file(name), reserveBytes);
        // Earlier versions left the subdirectory accessible to all users.
        NewFiles.restrictAccess(below.directory);
        return below;
    }

    @Override
    public long totalBytes() throws IOException {
        return store.getTotalSpace();
    }

    @Override
    public long usableBytes() throws IOException {
        return store.getUsableSpace();
    }

    @Override
    public long reserveBytes() {
        return reserveBytes;
    }

    @Override
    public boolean writesInPlace() {
        return !COPY_ON_WRITE.contains(store.type());
    }

    @Override
    public boolean lock(String name, String holder) throws IOException {
        var channel = FileChannel.open(file(name), KEPT, NewFiles.FILE_PERMISSIONS);
        lockFiles.add(channel);
        newFiles.assignOwner(file(name));
        if (!tryLock(channel)) return false;
        var text = holder + ", pid " + ProcessHandle.current().pid() + "\n";
        channel.truncate(0);
        channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
        return true;
    }

    /// Releases the file locks. Needed only if the process keeps running after it is done with the directory.
    @Override
    public void close() throws IOException {
        for (var file : lockFiles) file.close();
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false; // This process already holds the lock.
        }
    }
}
