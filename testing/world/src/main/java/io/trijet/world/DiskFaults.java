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
    private int writesToLose;
    private int writesToMisdirect;
    private long misdirectedBytes;
    private long stalledUntilNanos;
    private long hungUntilNanos;
    private long slowUntilNanos;
    private long slowerNanos;
    private long crashAtCall = Long.MAX_VALUE;
    private Runnable howToCrash = () -> {};
    private final Runnable whenStallMoved;

    DiskFaults(Runnable whenStallMoved) {
        this.whenStallMoved = whenStallMoved;
    }

    /// The next `count` fsyncs of matching files fail; the bytes that they should have made durable are dropped.
    public void failFsyncs(Predicate<String> files, int count) {
        failingFsyncs = files;
        fsyncsToFail = count;
    }

    /// The next `count` writes to such files fail, some after a part was written.
    public void failWrites(Predicate<String> files, int count) {
        failingWrites = files;
        writesToFail = count;
    }

    /// The next `count` reads of such files fail.
    public void failReads(Predicate<String> files, int count) {
        failingReads = files;
        readsToFail = count;
    }

    /// The next `count` writes to such files succeed but have no effect: a later read finds the old bytes.
    public void loseWrites(Predicate<String> files, int count) {
        lostWrites = files;
        writesToLose = count;
    }

    /// The next `count` writes of any file land `bytes` further on.
    public void misdirectWrites(int count, long bytes) {
        writesToMisdirect = count;
        misdirectedBytes = bytes;
    }

    /// An fsync that begins before the world's time `nanos` takes `longerNanos` longer.
    public void slowUntil(long nanos, long longerNanos) {
        slowUntilNanos = nanos;
        slowerNanos = longerNanos;
    }

    long slowerNanos(long nowNanos) {
        return nowNanos < slowUntilNanos ? slowerNanos : 0;
    }

    /// No fsync completes before the world's time `nanos`. A blocking fsync keeps its lane busy until then.
    public void stallUntil(long nanos) {
        stalledUntilNanos = nanos;
        whenStallMoved.run();
    }

    /// No changing call returns before the world's time `nanos`, as on a frozen file system. The caller
    /// blocks, and with it every lane of its process, because they share a thread.
    public void hangUntil(long nanos) {
        hungUntilNanos = nanos;
        stallUntil(nanos);
    }

    /// The process dies in the `call`-th changing call from now (0: the next), in the way that `how` says: usually
    /// `node::kill` or `node::cutPower`. Sweeping `call` kills at every step of an operation.
    public void crashAtCall(long call, Runnable how) {
        crashAtCall = call;
        howToCrash = how;
    }

    /// Turns all faults off.
    public void clear() {
        fsyncsToFail = writesToFail = readsToFail = writesToLose = writesToMisdirect = 0;
        crashAtCall = Long.MAX_VALUE;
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

    /// Counts down the changing calls. True for the one in which the process dies.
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
