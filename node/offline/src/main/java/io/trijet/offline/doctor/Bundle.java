// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/// The file that is sent with a bug report. An item that cannot be collected is replaced by the reason.
final class Bundle {
    /// The maximum number of bytes taken from the end of each log file.
    private static final int LOG_BYTES = 8 << 20;

    private final ZipOutputStream zip;

    Bundle(ZipOutputStream zip) {
        this.zip = zip;
    }

    void add(String name, String text) throws IOException {
        add(name, text.getBytes(StandardCharsets.UTF_8));
    }

    private void add(String name, byte[] bytes) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(bytes);
        zip.closeEntry();
    }

    /// Adds this machine's software versions and resources.
    void addSystem() throws IOException {
        var text = new StringBuilder();
        for (var key : new String[] {"os.name", "os.version", "os.arch", "java.vm.name", "java.vm.version"})
            text.append(key).append(" = ").append(System.getProperty(key)).append('\n');
        text.append("processors = ")
                .append(Runtime.getRuntime().availableProcessors())
                .append('\n');
        for (var file : new String[] {"/proc/meminfo", "/proc/loadavg", "/proc/mounts", "/etc/os-release"})
            text.append("\n== ").append(file).append('\n').append(contentOf(Path.of(file)));
        add("system.txt", text.toString());
    }

    private static String contentOf(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e + "\n";
        }
    }

    /// Adds the tail of each log file. Logs of different nodes often have the same name, so duplicates go into
    /// numbered directories.
    void addLogs(List<Path> logs) throws IOException {
        var names = new HashSet<String>();
        for (int i = 0; i < logs.size(); i++) {
            var name = String.valueOf(logs.get(i).getFileName());
            addEnd("logs/" + (names.add(name) ? name : (i + 1) + "/" + name), logs.get(i));
        }
    }

    private void addEnd(String name, Path file) throws IOException {
        try (var log = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(0, log.length() - LOG_BYTES);
            var bytes = new byte[(int) (log.length() - from)];
            log.seek(from);
            log.readFully(bytes);
            add(name, bytes);
        } catch (IOException e) {
            add(name + ".missing", e + "\n");
        }
    }

    /// Adds the names and sizes of the files under a directory, but not their contents.
    void addTree(String name, Path root) throws IOException {
        var text = new StringBuilder();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile())
                    text.append(String.format("%14d %s%n", attributes.size(), root.relativize(file)));
                return FileVisitResult.CONTINUE;
            }

            // Skips the file, because a running node may delete files during the walk.
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException why) {
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException why) {
                return FileVisitResult.CONTINUE;
            }
        });
        add(name, text.isEmpty() ? root + " is empty or missing\n" : text.toString());
    }
}
