// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// The log segments of a node's shards on disk, seen from outside: files named by position, with zeros after the
/// written part.
public final class NodeLogFiles {
    private static final int PIECE_BYTES = 1 << 16;

    private NodeLogFiles() {}

    /// Returns the directories of a node's shards, sorted by name.
    public static List<Path> shards(NodePlan node) throws IOException {
        try (var files = Files.list(node.data())) {
            return files.filter(file -> file.getFileName().toString().startsWith("group-"))
                    .sorted()
                    .toList();
        }
    }

    public static boolean isSegment(Path file) {
        return file.toString().matches(".*/log/[0-9]{20}");
    }

    /// Returns the shard's non-empty segments, oldest first.
    public static List<Path> segments(Path shard) throws IOException {
        try (var files = Files.list(shard.resolve("log"))) {
            var segments = files.filter(NodeLogFiles::isSegment).sorted().toList();
            var used = new ArrayList<Path>();
            for (var segment : segments) if (usedBytes(segment) > 0) used.add(segment);
            return used;
        }
    }

    /// Returns the file's length without its trailing zeros.
    public static long usedBytes(Path file) throws IOException {
        long used = 0;
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var piece = ByteBuffer.allocate(PIECE_BYTES);
            for (long at = 0; channel.read(piece.clear(), at) > 0; at += piece.limit()) {
                piece.flip();
                for (int i = piece.limit() - 1; i >= 0; i--) {
                    if (piece.get(i) == 0) continue;
                    used = at + i + 1;
                    break;
                }
            }
        }
        return used;
    }

    /// Flips the lowest bit of the byte at offset `at`.
    public static void flip(Path file, long at) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            if (channel.read(one, at) != 1) throw new IOException(file + " ends before " + at);
            one.put(0, (byte) (one.get(0) ^ 1)).rewind();
            channel.write(one, at);
        }
    }
}
