// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.ObjectStorage.Content;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Objects as files in a directory that all nodes share. A file gets its final name only once it is complete and
/// fsynced.
final class DirectoryStore implements Store {
    private static final int PIECE_BYTES = 1 << 20;
    /// The suffix of a file that is still being written.
    private static final String PART = ".part";
    private final Path root;

    DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public String location() {
        return "file://" + root;
    }

    /// Returns the path of an object. Throws if the root directory is missing; it is never created, because it may
    /// be an unmounted volume.
    private Path file(String name) throws IOException {
        if (!Files.isDirectory(root))
            throw new IOException("directory " + root + " does not exist: create or mount it");
        var file = root.resolve(name).normalize();
        if (!file.startsWith(root) || file.equals(root)) throw new IOException("invalid object name: " + name);
        return file;
    }

    @Override
    public long put(String name, Content content) throws IOException {
        var file = file(name);
        Files.createDirectories(file.getParent());
        var part = file.resolveSibling(file.getFileName() + PART);
        try {
            write(part, content);
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            Files.deleteIfExists(part);
            throw e;
        }
        for (var directory = file.getParent(); directory != null && directory.startsWith(root); )
            directory = fsynced(directory).getParent();
        return Files.size(file);
    }

    private static void write(Path part, Content content) throws IOException {
        var piece = new byte[PIECE_BYTES];
        try (var channel = FileChannel.open(
                part, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            for (long at = 0; at < content.bytes(); at += PIECE_BYTES) {
                int size = (int) Math.min(PIECE_BYTES, content.bytes() - at);
                content.read(at, MemorySegment.ofArray(piece).asSlice(0, size));
                var source = ByteBuffer.wrap(piece, 0, size);
                while (source.hasRemaining()) channel.write(source);
            }
            channel.force(true);
        }
    }

    private static Path fsynced(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
        return directory;
    }

    @Override
    public byte[] get(String name, long position, int bytes) throws IOException {
        try (var channel = FileChannel.open(file(name), StandardOpenOption.READ)) {
            var target = ByteBuffer.allocate(Math.clamp(channel.size() - position, 0, bytes));
            while (target.hasRemaining() && channel.read(target, position + target.position()) >= 0) {
                // Read until the buffer is full or the file ends.
            }
            return target.array();
        } catch (NoSuchFileException _) {
            throw new IOException("file not found: " + root.resolve(name));
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(file(name));
        Files.deleteIfExists(file(name + PART));
    }

    @Override
    public void close() {}
}
