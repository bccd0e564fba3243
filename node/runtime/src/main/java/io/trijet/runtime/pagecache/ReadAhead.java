// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.util.ArrayList;
import java.util.List;

/// Detects clients that together read a cold file sequentially, and keeps the loads ahead of them. Owned by the
/// file's lane.
///
/// The queues of a topic are interleaved in the log, so each pull looks sparse even if its consumer reads everything. A
/// *stream* starts at a cold read, and moves ahead as long as at least half of the bytes that it passes are read.
final class ReadAhead {
    static final long NONE = -1;

    /// The maximum distance between a stream's end and the reads that belong to it.
    static final long WINDOW_BYTES = 16 << 20;

    static final int MAX_STREAMS = 4;

    /// The streams, oldest first.
    private final List<Stream> streams = new ArrayList<>();

    private static final class Stream {
        /// The end of the furthest load.
        private long end;
        /// Twice the bytes read, minus the distance by which `end` has moved.
        private long creditBytes;

        Stream(long start, long end) {
            this.end = end;
            // A single read is no sequence, however large it is.
            creditBytes = -2 * (end - start);
        }

        void advanceTo(long position) {
            creditBytes = Math.clamp(creditBytes - (position - end), -WINDOW_BYTES, WINDOW_BYTES);
            end = position;
        }
    }

    /// Records that a client's cold read loads the bytes `[start, end)`.
    void recordLoad(long start, long end) {
        for (var stream : streams) {
            if (Math.abs(end - stream.end) > WINDOW_BYTES) continue;
            stream.advanceTo(Math.max(end, stream.end));
            return;
        }
        if (streams.size() == MAX_STREAMS) streams.removeFirst();
        streams.add(new Stream(start, end));
    }

    /// Records a cached read. Returns the position of a piece that should be loaded now, or `NONE`.
    long recordRead(long position, long bytes) {
        if (streams.isEmpty()) return NONE;
        for (var stream : streams) {
            long piece = stream.end;
            if (position >= piece || piece - position > WINDOW_BYTES) continue;
            stream.creditBytes += 2 * bytes;
            if (stream.creditBytes < LoadQueue.PIECE_BYTES) return NONE;
            stream.advanceTo(piece + LoadQueue.PIECE_BYTES);
            return piece;
        }
        return NONE;
    }

    /// Ends the stream that has just returned `piece`, because it has reached cached data or the end of the file.
    void stopAt(long piece) {
        streams.removeIf(stream -> stream.end == piece + LoadQueue.PIECE_BYTES);
    }
}
