// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the durable part of the log in the background to find damage, from the files and not through memory
/// mappings. It also reads the files that are included (`ScrubbedFiles`).
///
/// Works in small steps with pauses, and leaves cold reads to the I/O threads. It pauses while fsyncs are slow, and
/// longer after a slow step. Damage that a reader found is checked immediately, starting at the nearest intact segment.
///
/// The log and the included files take turns and share the rate limit, but neither waits for the other's pass: a pass
/// over a log that retention deletes faster than it is read never ends.
///
/// Owned by the log's lane.
final class Scrubber {
    /// Bytes read in one step.
    static final Tunable STEP_BYTES = new Tunable("Scrubber.STEP_BYTES", 1 << 18, 2048);
    /// The fsync duration above which the disk is considered busy.
    static final long BUSY_NANOS = Duration.ofMillis(50).toNanos();
    /// Pause while the disk is busy.
    static final long BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();
    /// The delay between startup and the first full scan.
    static final long INITIAL_DELAY_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();
    /// Pause after a slow step, as a multiple of its time on the lane. Loads do not count, since they block
    /// nothing.
    private static final int BACKOFF_FACTOR = 20;

    /// Longest pause after a slow step.
    private static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(10).toNanos();

    private static final Tunable READ_AHEAD_STEPS = new Tunable("Scrubber.READ_AHEAD_STEPS", 4, 0);
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final StorageContext context;
    private final ScrubConfig config;
    private final LogFiles files;
    private final Consumer<CorruptRange> found;
    private final MemorySegment buffer;

    /// The job never ends by itself, so it is active from `start` on.
    private final Job job;

    private @Nullable CorruptRangeFinder finder;
    // Positions of the first and the last bad record that readers reported.
    private OptionalLong suspect = OptionalLong.empty();
    private long lastSuspect;
    private boolean isUrgent;
    private ScrubbedFiles included = ScrubbedFiles.NONE;
    private ScrubPace pace = new ScrubPace();
    private boolean hadIncludedTurn;
    private final Schedule logSchedule = new Schedule();
    private final Schedule includedSchedule = new Schedule();
    private long passes;

    /// The schedule of full scans, either for the log or for the additional files registered with the scrubber.
    private final class Schedule {
        boolean isRunning;
        long dueNanos;
        /// The number of the scrubber pass in which the current scan began. `completeIn` is the number of the
        /// pass in which the last finished scan began.
        long begunIn;

        long completeIn = -1;

        boolean isDue(long now) {
            return config.bytesPerSecond() > 0 && now >= dueNanos;
        }

        void begin() {
            isRunning = true;
            begunIn = passes;
        }

        /// Ends the current scan and schedules the next. The log and the additional files are scanned
        /// independently, so a pass is counted only once both have been read in full since the previous pass.
        void end(long now) {
            isRunning = false;
            dueNanos = now + config.passEvery().toNanos();
            completeIn = begunIn;
            if (logSchedule.completeIn < passes || includedSchedule.completeIn < passes) return;
            passes++;
            context.meter().add(StorageMetric.SCRUB_PASSES, 1);
        }
    }

    Scrubber(StorageContext context, ScrubConfig config, LogFiles files, Consumer<CorruptRange> found) {
        this.context = context;
        this.config = config;
        this.files = files;
        this.found = found;
        buffer = MemorySegment.ofArray(new byte[context.tuned(STEP_BYTES)]);
        job = Job.in(context.lane(), "scrubbing", ReadPriority.BACKGROUND, this::step)
                .readingAhead(() -> context.tuned(READ_AHEAD_STEPS) * buffer.byteSize());
    }

    void include(ScrubbedFiles others) {
        included = others;
        others.onSuspect(() -> {
            if (job.isActive()) job.wake();
        });
    }

    void share(ScrubPace ofNode) {
        pace = ofNode;
    }

    ScrubbedFiles included() {
        return included;
    }

    void start() {
        long delay = Math.min(INITIAL_DELAY_NANOS, config.passEvery().toNanos());
        logSchedule.dueNanos = includedSchedule.dueNanos = context.clock().nanos() + delay;
        job.wake();
    }

    long passes() {
        return passes;
    }

    /// Schedules an urgent check because a reader found a corrupt record at `position`.
    void suspect(long position) {
        boolean isCovered = isUrgent && position >= suspect.orElse(Long.MAX_VALUE);
        lastSuspect = Math.max(position, suspect.isPresent() ? lastSuspect : position);
        suspect = OptionalLong.of(Math.min(position, suspect.orElse(position)));
        if (isCovered || !job.isActive()) return;
        finder = null;
        job.wake();
    }

    /// Abandons the current scan after the log was truncated or reset, because its range may no longer exist.
    void restart() {
        finder = null;
        isUrgent = false;
        suspect = OptionalLong.empty();
    }

    private Next step() throws ColdReadException {
        long pauseNanos = work();
        return new Next.At(context.clock().nanos() + pauseNanos);
    }

    /// Performs one step and returns the pause before the next, in nanoseconds.
    private long work() throws ColdReadException {
        long now = context.clock().nanos();
        if (files.isSlow(now, BUSY_NANOS)) return BACKOFF_NANOS;
        if (finder == null) finder = begin(now);
        if (!includedSchedule.isRunning && includedSchedule.isDue(now)) {
            includedSchedule.begin();
            included.beginPass();
        }
        if (includedSchedule.isRunning && included.isPassDone()) includedSchedule.end(now);
        var walking = finder;
        if (walking != null && isUrgent) return checkLog(walking, now);
        boolean isIncludedTurn = includedSchedule.isRunning && (walking == null || !hadIncludedTurn);
        long pauseNanos;
        if (isIncludedTurn || included.hasSuspects()) pauseNanos = checkIncluded(now);
        else pauseNanos = walking != null ? checkLog(walking, now) : idleNanos(now);
        // A step that met a cold read keeps its turn, so that it reads what was loaded.
        hadIncludedTurn = isIncludedTurn;
        return pauseNanos;
    }

    private long idleNanos(long now) {
        if (config.bytesPerSecond() == 0) return INITIAL_DELAY_NANOS;
        return Math.max(MIN_PAUSE_NANOS, Math.min(logSchedule.dueNanos, includedSchedule.dueNanos) - now);
    }

    private long checkIncluded(long now) throws ColdReadException {
        boolean isSuspect = included.hasSuspects();
        long bytes = CachedReads.attempt(() -> included.checkNext(buffer));
        context.meter().add(StorageMetric.SCRUBBED_BYTES, bytes);
        return pause(now, isSuspect ? MIN_PAUSE_NANOS : Math.max(MIN_PAUSE_NANOS, pacedNanos(now, bytes)));
    }

    private long checkLog(CorruptRangeFinder walking, long now) throws ColdReadException {
        if (!walking.isDone() && !read(walking)) {
            finder = null;
            return BACKOFF_NANOS;
        }
        walking.takeFound().forEach(found);
        long paced = isUrgent ? MIN_PAUSE_NANOS : pacedNanos(now, context.tuned(STEP_BYTES));
        if (isOver(walking)) end(now);
        return pause(now, paced);
    }

    private long pacedNanos(long now, long bytes) {
        return pace.pauseAfter(now, bytes * SECOND_NANOS / Math.max(1, config.bytesPerSecond()));
    }

    /// Returns the pause after a step that began at `begunNanos`: longer than `pacedNanos` if the step was slow.
    private long pause(long begunNanos, long pacedNanos) {
        long took = context.clock().nanos() - begunNanos;
        return Math.max(pacedNanos, Math.min(took * BACKOFF_FACTOR, MAX_BACKOFF_NANOS));
    }

    private @Nullable CorruptRangeFinder begin(long now) throws ColdReadException {
        isUrgent = suspect.isPresent();
        if (isUrgent) return files.finderFrom(CachedReads.attempt(() -> files.intactPointBefore(suspect.getAsLong())));
        if (!logSchedule.isDue(now)) return null;
        logSchedule.begin();
        return files.finderFrom(files.base());
    }

    /// Reads the next chunk and passes it to the finder. Returns false if retention has deleted its segment.
    private boolean read(CorruptRangeFinder walking) throws ColdReadException {
        var piece = buffer.asSlice(0, Math.min(buffer.byteSize(), walking.room()));
        if (!CachedReads.attempt(() -> files.read(walking.next(), piece))) return false;
        context.meter().add(StorageMetric.SCRUBBED_BYTES, piece.byteSize());
        walking.take(piece);
        return true;
    }

    private boolean isOver(CorruptRangeFinder walking) {
        boolean isPast = isUrgent && !walking.isSearching() && walking.checkedUntil() > lastSuspect;
        return isPast || walking.isDone();
    }

    private void end(long now) {
        finder = null;
        if (isUrgent) {
            isUrgent = false;
            suspect = OptionalLong.empty();
            return;
        }
        logSchedule.end(now);
    }
}
