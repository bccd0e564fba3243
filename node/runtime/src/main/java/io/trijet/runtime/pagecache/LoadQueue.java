// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import io.trijet.environment.ReadPriority;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;

/// Decides which parts of files the I/O threads read, and in which order. `ReadThreads` guards it with a lock.
///
/// Ranges are split into pieces that are read in parallel, and no byte is in two pieces at once. Each piece either
/// has a waiting reader, whose own limits bound it, or is read-ahead, which is dropped while the queue is long.
/// The pieces that `ReadAhead` requests are never dropped; its window limits them.
final class LoadQueue {
    static final int MAX_RUNNING = 32;
    static final int MAX_BACKGROUND = 8;

    /// The number of threads that background work gets even while clients wait.
    static final int MIN_BACKGROUND = 2;

    static final int PIECE_BYTES = 512 << 10;
    static final int MAX_QUEUED_FOR_READ_AHEAD = 128;

    /// The queued and running pieces of each file, by their first position.
    private final Map<Path, TreeMap<Long, Piece>> files = new HashMap<>();

    private final SequencedSet<Piece> client = new LinkedHashSet<>();
    private final SequencedSet<Piece> background = new LinkedHashSet<>();
    private int runningCount;
    private int runningBackgroundCount;

    /// Brings the bytes `[from, to)` of a file into the page cache, and handles its own errors.
    interface Loader {
        void load(long from, long to);
    }

    /// A request for the bytes `[from, to)`, with read-ahead up to `readAheadTo`.
    record Load(Path file, long from, long to, long readAheadTo, ReadPriority priority, Loader loader) {}

    /// The range that one thread reads with one call.
    static final class Piece {
        private final Load load;
        private final long from;
        private final long to;
        private final List<Waiter> waiters = new ArrayList<>();
        private boolean runsInBackground;

        private Piece(Load load, long from, long to) {
            this.load = load;
            this.from = from;
            this.to = to;
        }

        void read() {
            load.loader().load(from, to);
        }
    }

    private static final class Waiter {
        private final Runnable loaded;
        private int pieceCount;

        Waiter(Runnable loaded) {
            this.loaded = loaded;
        }
    }

    /// Queues the parts of a load that are not yet queued or running. `finish` returns `loaded` with the last of
    /// them.
    void add(Load load, Runnable loaded) {
        assert load.from() < load.to() : "empty " + load;
        boolean isClient = load.priority() == ReadPriority.CLIENT;
        var queue = isClient ? client : background;
        var waiter = new Waiter(loaded);
        long end = queue.size() < MAX_QUEUED_FOR_READ_AHEAD ? Math.max(load.to(), load.readAheadTo()) : load.to();
        long at = load.from();
        while (at < load.to()) {
            var piece = pieceAt(at, end, load, queue);
            piece.waiters.add(waiter);
            waiter.pieceCount++;
            if (isClient && background.remove(piece)) client.add(piece);
            at = piece.to;
        }
        while (at < end && queue.size() < MAX_QUEUED_FOR_READ_AHEAD) at = pieceAt(at, end, load, queue).to;
    }

    /// Returns the piece that contains `position`. If there is none, queues one that ends at `end` or earlier.
    private Piece pieceAt(long position, long end, Load load, Set<Piece> queue) {
        var pieces = files.computeIfAbsent(load.file(), _ -> new TreeMap<>());
        var previous = pieces.floorEntry(position);
        if (previous != null && position < previous.getValue().to) return previous.getValue();
        var next = pieces.higherKey(position);
        long to = Math.min(position + PIECE_BYTES, next == null ? end : Math.min(end, next));
        var piece = new Piece(load, position, to);
        pieces.put(position, piece);
        queue.add(piece);
        return piece;
    }

    /// Takes the pieces that may start now. Each must be passed to `finish` later.
    List<Piece> start() {
        var started = new ArrayList<Piece>();
        while (runningCount < MAX_RUNNING) {
            int share = client.isEmpty() ? MAX_BACKGROUND : MIN_BACKGROUND;
            boolean isBackground = !background.isEmpty() && runningBackgroundCount < share;
            if (!isBackground && client.isEmpty()) break;
            var piece = (isBackground ? background : client).removeFirst();
            piece.runsInBackground = isBackground;
            runningCount++;
            if (isBackground) runningBackgroundCount++;
            started.add(piece);
        }
        return started;
    }

    /// Removes a piece that was read, and returns the callbacks of the loads that it completes.
    List<Runnable> finish(Piece piece) {
        runningCount--;
        if (piece.runsInBackground) runningBackgroundCount--;
        files.computeIfPresent(piece.load.file(), (_, pieces) -> {
            pieces.remove(piece.from);
            return pieces.isEmpty() ? null : pieces;
        });
        var completed = new ArrayList<Runnable>();
        for (var waiter : piece.waiters) if (--waiter.pieceCount == 0) completed.add(waiter.loaded);
        return completed;
    }

    /// Returns the number of pieces that wait for a thread.
    int queuedCount() {
        return client.size() + background.size();
    }
}
