// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Tunable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/// Group commit on disk: runs several fsyncs of the log's files concurrently and tracks up to which point the log is
/// durable.
///
/// A round is complete when every segment below its point has been fsynced up to there, in whatever order the fsyncs of
/// different files complete. The first acknowledgement in a new segment therefore waits for the fsync of the previous
/// segment. An fsync that began before the log was truncated confirms nothing.
///
/// Owned by the log's lane.
final class FsyncRounds {
    /// The maximum number of group commits (rounds of fsyncs) in flight. Further requests are combined into the
    /// next one.
    static final Tunable MAX_ROUNDS = new Tunable("FsyncRounds.MAX_ROUNDS", 32, 1);

    private final StorageContext context;
    private final Segments segments;
    private final Outcome outcome;
    private final ArrayDeque<LogPoint> waiting = new ArrayDeque<>();

    private LogPoint persisted;
    private long waitingSinceNanos;
    private long generation;
    private boolean hasDeferredRequest;

    /// Callbacks for completed and failed fsyncs, which run on the log's lane (single-threaded executor).
    interface Outcome {
        void reached(LogPoint point);

        void failed(IOException why);
    }

    FsyncRounds(StorageContext context, Segments segments, LogPoint persisted, Outcome outcome) {
        this.context = context;
        this.segments = segments;
        this.persisted = persisted;
        this.outcome = outcome;
    }

    /// Returns the point up to which the log is durable.
    LogPoint persisted() {
        return persisted;
    }

    /// Returns true while no fsync is in progress that could still fail.
    boolean isIdle() {
        return waiting.isEmpty();
    }

    /// Returns true if fsyncs have been in progress for longer than `nanos` and none of them has completed.
    boolean isSlow(long nowNanos, long nanos) {
        return !waiting.isEmpty() && nowNanos - waitingSinceNanos > nanos;
    }

    /// Returns a counter that increases with each truncation, so that callers can detect one.
    long generation() {
        return generation;
    }

    /// Starts the fsyncs that make the log durable up to `end`, the end of the written bytes. Returns the number of
    /// bytes that no earlier fsync covers. Returns 0 and defers the request if too many fsyncs are in flight.
    long request(LogPoint end) {
        long requested =
                waiting.isEmpty() ? persisted.position() : waiting.getLast().position();
        assert requested <= end.position() : "fsync requested up to " + requested + ", beyond the end " + end;
        if (requested >= end.position()) return 0;
        hasDeferredRequest = waiting.size() >= context.tuned(MAX_ROUNDS);
        if (hasDeferredRequest) return 0;
        if (waiting.isEmpty()) waitingSinceNanos = context.clock().nanos();
        waiting.add(end);
        for (var segment : segments.from(persisted.position()))
            if (segment.needsFsync(end.position())) fsync(segment, end.position());
        return end.position() - requested;
    }

    /// Returns whether a request was deferred because too many rounds were in flight, and clears that flag.
    boolean takeDeferredRequest() {
        boolean wanted = hasDeferredRequest;
        hasDeferredRequest = false;
        return wanted;
    }

    /// Discards the results of the fsyncs in flight, because the log is truncated at `end`. `isNewStart` is true if
    /// the log is instead reset to be empty at that point.
    void truncateTo(LogPoint end, boolean isNewStart) {
        generation++;
        waiting.clear();
        hasDeferredRequest = false;
        if (isNewStart || persisted.position() > end.position()) persisted = end;
        // Completed fsyncs of unfinished rounds are repeated too, because only an fsync can complete a round.
        for (var segment : segments.from(persisted.position())) segment.truncateTo(persisted.position());
    }

    private void fsync(Segment segment, long end) {
        long began = context.clock().nanos();
        long until = Math.min(end, segment.end());
        long ofGeneration = generation;
        segment.fsync(until, context.lane(), new Fsynced() {
            @Override
            public void done() {
                context.meter()
                        .observe(StorageMetric.FSYNC_NANOS, context.clock().nanos() - began);
                if (ofGeneration == generation) fsynced(segment, until);
                else context.meter().add(StorageMetric.STALE_FORCES_DROPPED, 1);
            }

            @Override
            public void failed(IOException why) {
                // A retired segment's file may have been closed during the fsync.
                if (!segment.isRetired()) outcome.failed(why);
            }
        });
    }

    private void fsynced(Segment segment, long until) {
        segment.fsynced(until);
        long contiguous = contiguousEnd();
        Optional<LogPoint> reached = Optional.empty();
        while (!waiting.isEmpty() && waiting.getFirst().position() <= contiguous)
            reached = Optional.of(waiting.removeFirst());
        if (reached.isEmpty()) return;
        assert reached.get().position() > persisted.position() : reached.get() + " is not above " + persisted;
        persisted = reached.get();
        waitingSinceNanos = context.clock().nanos();
        outcome.reached(persisted);
    }

    private long contiguousEnd() {
        long position = persisted.position();
        var segment = segments.at(position);
        while (segment.isPresent()) {
            position = Math.max(position, segment.get().fsynced());
            if (position < segment.get().end()) return position;
            segment = segments.at(position);
        }
        return position;
    }
}
