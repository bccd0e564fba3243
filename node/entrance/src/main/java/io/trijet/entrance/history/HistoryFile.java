// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.history;

import io.trijet.api.answer.AnswerJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/// The newest entries of one kind, in memory and in a file with one line of JSON each. One thread adds; any may read.
///
/// The file is not fsynced, and disk errors are not fatal: a gap in the history is better than a node that exits.
/// Unreadable lines are skipped.
final class HistoryFile<T> {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);

    private final Path file;
    private final int maxEntries;
    private volatile List<T> entries = List.of();
    /// The number of lines in the file. The file is rewritten when this would exceed twice `maxEntries`.
    private int lineCount;
    /// Whether the file must be rewritten, because it may end with a partial line or lack entries.
    private boolean needsRewrite = true;
    private boolean hasFailed;

    HistoryFile(Path file, Class<T> type, int maxEntries) {
        this.file = file;
        this.maxEntries = maxEntries;
        if (!Files.exists(file)) return;
        try {
            var lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines();
            keep(lines.flatMap(line -> read(line, type).stream()).toList());
        } catch (IOException e) {
            failed(e);
        }
    }

    private static <T> Optional<T> read(String line, Class<T> type) {
        try {
            return Optional.ofNullable(AnswerJson.MAPPER.readValue(line, type));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /// Returns the entries in the order in which they were added.
    List<T> entries() {
        return entries;
    }

    void add(List<T> added) {
        if (added.isEmpty()) return;
        keep(Stream.concat(entries.stream(), added.stream()).toList());
        try {
            if (needsRewrite || lineCount + added.size() > 2 * maxEntries) rewrite();
            else append(added);
            hasFailed = false;
        } catch (IOException e) {
            failed(e);
        }
    }

    private void keep(List<T> all) {
        entries = List.copyOf(all.subList(Math.max(0, all.size() - maxEntries), all.size()));
    }

    private void append(List<T> added) throws IOException {
        Files.write(file, lines(added), StandardOpenOption.APPEND);
        lineCount += added.size();
    }

    private void rewrite() throws IOException {
        var next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(next, lines(entries));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
        lineCount = entries.size();
        needsRewrite = false;
    }

    private byte[] lines(List<T> some) {
        return some.stream()
                .map(entry -> AnswerJson.text(entry) + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    private void failed(IOException e) {
        if (!hasFailed) LOG.warn("history is kept in memory only file={} reason=\"{}\"", file, e.toString());
        hasFailed = true;
        needsRewrite = true;
    }
}
