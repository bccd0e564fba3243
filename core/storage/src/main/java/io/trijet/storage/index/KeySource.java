// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// One run of the key index that is being merged, read sequentially.
final class KeySource {
    private final KeyRun run;
    private final Window directory;
    private final Window entries;

    KeySource(KeyRun run) {
        this.run = run;
        this.directory = new Window(run.file());
        this.entries = new Window(run.file());
    }

    int buckets() {
        return run.buckets();
    }

    int count() {
        return run.count();
    }

    int firstSlot(int number) throws IOException {
        int first = directory.at(4L * number, 4).get(RunFile.INT, 0);
        return Math.clamp(first, 0, run.count());
    }

    MemorySegment entry(int at) throws IOException {
        return entries.at(run.entryAt(at), KeyEntries.BYTES);
    }

    /// The part of a run's data that was read last.
    private static final class Window {
        private static final int BYTES = 1 << 14;

        private final RunFile file;
        private final MemorySegment bytes = MemorySegment.ofArray(new byte[BYTES]);
        private long from;
        private long until;

        Window(RunFile file) {
            this.file = file;
        }

        MemorySegment at(long offset, int length) throws IOException {
            if (offset < from || offset + length > until) {
                from = offset;
                until = Math.min(offset + BYTES, file.dataBytes());
                read();
            }
            return bytes.asSlice(offset - from, length);
        }

        /// A file that cannot be read must not keep the others from being merged.
        private void read() throws DamagedRunException {
            try {
                file.read(from, bytes.asSlice(0, until - from));
            } catch (IOException e) {
                until = from;
                throw new DamagedRunException(file, String.valueOf(e.getMessage()));
            }
        }
    }
}
