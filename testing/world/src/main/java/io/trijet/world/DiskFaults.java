// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import java.util.function.Predicate;

/// Faults of one simulated disk, set by tests and by the simulator. All are off initially.
///
/// A predicate on the file name lets a fault hit the log and spare other files.
public final class DiskFaults {
    static final Predicate<String> NONE = _ -> false;

    private Predicate<String> failingWrites = NONE;
    private Predicate<String> failingFsyncs = NONE;
    private Predicate<String> failingReads = NONE;
    private Predicate<String> lostWrites = NONE;
    private int fsyncsToFail;
    private int writesToFail;
    private int readsToFail;
    private int renamesToFail;
    private int writesToLose;
    private int writesToMisdirect;
    private long misdirectedBytes;
    private long stalledUntilNanos;
    private long hungUntilNanos;
    private long slowUntilNanos;
    private long slowerNanos;
    private boolean keepsOnlyDeletions;
    private boolean failsMeasurement;
    private long crashAtCall = Long.MAX_VALUE;
    private Runnable howToCrash = () -> {};
    private final Runnable whenStallMoved;

    DiskFaults(Runnable whenStallMoved) {
        this.whenStallMoved = whenStallMoved;
    }

    /// Makes the next `count` fsyncs of matching files fail. The bytes that they should have made durable are
    /// dropped.
    public void failFsyncs(Predicate<String> files, int count) {
        failingFsyncs = files;
        fsyncsToFail = count;
    }

    /// Makes the next `count` writes to matching files fail, possibly after a partial write.
    public void failWrites(Predicate<String> files, int count) {
        failingWrites = files;
        writesToFail = count;
    }

    /// Makes the next `count` renames fail, as if the disk had no room for a new name.
    public void failRenames(int count) {
        renamesToFail = count;
    }

    /// Makes every query for the size of the disk fail.
    public void failMeasurements() {
        failsMeasurement = true;
    }

    boolean failsMeasurement() {
        return failsMeasurement;
    }

    /// Makes the next power cut keep every deletion that was not fsynced, and lose every other such name change.
    public void keepOnlyDeletions() {
        keepsOnlyDeletions = true;
    }

    /// Returns true once after `keepOnlyDeletions`.
    boolean keepsOnlyDeletions() {
        boolean keeps = keepsOnlyDeletions;
        keepsOnlyDeletions = false;
        return keeps;
    }

    /// Makes the next `count` reads of matching files fail.
    public void failReads(Predicate<String> files, int count) {
        failingReads = files;
        readsToFail = count;
    }

    /// Makes the next `count` writes to matching files succeed without reaching the medium. Once the cache is
    /// dropped, reads return the old bytes.
    public void loseWrites(Predicate<String> files, int count) {
        lostWrites = files;
        writesToLose = count;
    }

    /// Shifts the position of the next `count` writes, to any file, by `bytes`.
    public void misdirectWrites(int count, long bytes) {
        writesToMisdirect = count;
        misdirectedBytes = bytes;
    }

    /// Adds `longerNanos` to each fsync that starts before the simulated time `nanos`.
    public void slowUntil(long nanos, long longerNanos) {
        slowUntilNanos = nanos;
        slowerNanos = longerNanos;
    }

    long slowerNanos(long nowNanos) {
        return nowNanos < slowUntilNanos ? slowerNanos : 0;
    }

    /// Delays the completion of all fsyncs until the simulated time `nanos`. A blocking fsync keeps its lane busy
    /// until then.
    public void stallUntil(long nanos) {
        stalledUntilNanos = nanos;
        whenStallMoved.run();
    }

    /// Blocks all mutating calls until the simulated time `nanos`, like a frozen file system. This blocks the
    /// caller and every lane that shares its thread.
    public void hangUntil(long nanos) {
        hungUntilNanos = nanos;
        stallUntil(nanos);
    }

    /// Crashes the process in the `call`-th mutating call from now (0 is the next) by running `how`, usually
    /// `node::kill` or `node::cutPower`. Iterating over `call` tests a crash at every step of an operation.
    public void crashAtCall(long call, Runnable how) {
        crashAtCall = call;
        howToCrash = how;
    }

    /// Turns all faults off.
    public void clear() {
        fsyncsToFail = writesToFail = readsToFail = renamesToFail = writesToLose = writesToMisdirect = 0;
        crashAtCall = Long.MAX_VALUE;
        keepsOnlyDeletions = failsMeasurement = false;
        slowUntilNanos = 0;
        hangUntil(0);
    }

    boolean failsFsync(String name) {
        return fsyncsToFail > 0 && failingFsyncs.test(name) && fsyncsToFail-- > 0;
    }

    boolean failsWrite(String name) {
        return writesToFail > 0 && failingWrites.test(name) && writesToFail-- > 0;
    }

    boolean failsRead(String name) {
        return readsToFail > 0 && failingReads.test(name) && readsToFail-- > 0;
    }

    boolean failsRename() {
        return renamesToFail > 0 && renamesToFail-- > 0;
    }

    boolean losesWrite(String name) {
        return writesToLose > 0 && lostWrites.test(name) && writesToLose-- > 0;
    }

    long misdirection() {
        return writesToMisdirect > 0 && writesToMisdirect-- > 0 ? misdirectedBytes : 0;
    }

    long stalledUntilNanos() {
        return stalledUntilNanos;
    }

    long hungUntilNanos() {
        return hungUntilNanos;
    }

    /// Counts one mutating call, and returns whether the process must crash in it.
    boolean crashesNow() {
        if (crashAtCall == Long.MAX_VALUE) return false;
        if (crashAtCall-- > 0) return false;
        crashAtCall = Long.MAX_VALUE;
        return true;
    }

    void crash() {
        howToCrash.run();
    }
}
