// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Clock;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;

/// Writes a new run in steps. The file is not valid before `end`.
final class RunDraft {
    private final Disk disk;
    private final String name;
    private final int magic;
    private final RunFile.Span span;
    private final RunFile.Content content;
    private final DiskFile file;
    private final RunWriter out;

    /// Creates the file under the temporary `name`, replacing any file left by a failed attempt.
    RunDraft(Disk disk, String name, int magic, RunFile.Span span, RunFile.Content content) throws IOException {
        this.disk = disk;
        this.name = name;
        this.magic = magic;
        this.span = span;
        this.content = content;
        disk.delete(name);
        long before = (long) RunFile.HEADER_BYTES + content.tableBytes();
        file = disk.create(name, before);
        out = new RunWriter(file, before);
    }

    /// Writes until the clock reaches `untilNanos`. Returns false once all data is written.
    boolean write(Clock clock, long untilNanos) throws IOException, ColdReadException {
        while (clock.nanos() < untilNanos) {
            CachedReads.attemptStep(() -> content.read(out));
            if (!content.write(out)) return false;
        }
        return true;
    }

    /// Writes the next chunk. Returns false once all data is written.
    boolean writePiece() throws IOException {
        content.read(out);
        return content.write(out);
    }

    /// Writes the remaining data and returns the complete index file, which is not durable yet.
    RunFile end() throws IOException {
        boolean hasMore = true;
        while (hasMore) hasMore = writePiece();
        int checksum = out.end();
        var rest = content.table();
        int tableChecksum = out.endTable(rest);
        int tableBytes = content.tableBytes();
        file.write(0, RunFile.header(magic, span, tableBytes, tableChecksum, checksum));
        var run = new RunFile(span, file, tableBytes, false);
        run.rememberIfSmall(rest);
        return run;
    }

    /// Closes the unfinished file without deleting it.
    void close() throws IOException {
        file.close();
    }

    void abort() throws IOException {
        close();
        // The next draft needs the name at once. The file was open, so its metadata is in memory.
        CachedReads.blockingStep(() -> disk.delete(name));
    }
}
