// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.request.RequestGuard;
import io.trijet.storage.Log;
import io.trijet.storage.record.CorruptRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Computes the checksum of one range of the log in small steps, and yields the lane in between.
///
/// Owned by the shard's lane. Stops at the end of the range, where the log cannot be read, if the log was deleted,
/// truncated, reset or closed meanwhile, or when no caller is waiting any more.
final class ChecksumRun {
    private static final Tunable STEP_BYTES = new Tunable("ChecksumRun.STEP_BYTES", 1 << 16, 64);
    private static final Tunable READ_AHEAD_BYTES = new Tunable("ChecksumRun.READ_AHEAD_BYTES", 4 << 20, 0);

    private final Log log;
    private final Scope lane;
    private final long from;
    private final long to;
    private final List<ChecksumCaller> callers = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private final int stepBytes;
    private final int readAheadBytes;
    private long next;

    ChecksumRun(Log log, Scope lane, long from, long to, Tuning tuning) {
        stepBytes = tuning.get(STEP_BYTES);
        readAheadBytes = tuning.get(READ_AHEAD_BYTES);
        this.log = log;
        this.lane = lane;
        this.from = from;
        this.to = to;
        this.next = from;
    }

    void start(ChecksumCaller caller) {
        callers.add(caller);
        var job = Job.in(lane, "checksum", ReadPriority.BACKGROUND, this::read);
        guard(job.readingAhead(() -> readAheadBytes).guardedBy(this::guard)::run);
    }

    /// Adds `caller` and returns true if this run covers the same range and has not ended.
    boolean join(long otherFrom, long otherTo, ChecksumCaller caller) {
        boolean isSame = isRunning() && from == otherFrom && to == otherTo;
        if (isSame) callers.add(caller);
        return isSame;
    }

    boolean isRunning() {
        callers.removeIf(ChecksumCaller::isGone);
        return !callers.isEmpty();
    }

    private void guard(Runnable step) {
        if (RequestGuard.outsideShards(lane).run("checksum", step)) return;
        callers.forEach(ChecksumCaller::failed);
        callers.clear();
    }

    private Next read() throws ColdReadException {
        if (!isRunning()) return Next.DONE;
        if (next < to && next >= log.startPosition() && next < log.writtenEnd() && addSome()) return Next.MORE;
        end();
        return Next.DONE;
    }

    /// Returns false at a corrupt record, which the log itself handles.
    private boolean addSome() throws ColdReadException {
        try (var view = CachedReads.attempt(() -> log.view(next, (int) Math.min(stepBytes, to - next)))) {
            crc.update(view.bytes().asByteBuffer());
            next += view.bytes().byteSize();
            return true;
        } catch (CorruptRecordException _) {
            return false;
        }
    }

    /// Reports the checksum of what has been read.
    void end() {
        var reported = List.copyOf(callers);
        callers.clear();
        var result = new LogChecksum(from, Math.min(next, to), (int) crc.getValue());
        for (var caller : reported) caller.done(result);
    }

    @Override
    public String toString() {
        return "[" + from + ", " + to + "), now at " + next;
    }
}
