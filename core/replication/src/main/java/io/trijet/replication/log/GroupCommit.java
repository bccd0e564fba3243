// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.Lane.Timer;
import io.trijet.storage.Log;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Group commit: forces the log once for what several passes wrote, where `flush` is `SYNC`.
///
/// A force costs its system calls, block requests and wake-ups whatever it carries. So after one that carried
/// `GATHER_FROM_BYTES` or more the next begins `gather` after that one began, or once `ENOUGH_BYTES` wait, and
/// carries what came meanwhile. After a smaller one it begins at once: a few clients that wait for their
/// answers never wait for others. The idea is PostgreSQL's `commit_delay` with its `commit_siblings`.
///
/// Only a leader gathers, for all: it ships what a force carries when that begins, and followers force at once. If
/// each gathered by itself a message would wait twice.
///
/// Owned by the shard's lane.
final class GroupCommit {
    static final int GATHER_FROM_BYTES = 8 * 1024;
    static final int ENOUGH_BYTES = 64 * 1024;

    private final Log log;
    private final Lane lane;
    private final Clock clock;
    private final long gatherNanos;
    private final Runnable whenGathered;
    private final Consumer<IOException> failed;
    private long asked;
    private long carried;
    private long beganNanos;
    private boolean isStopped;
    /// Runs out when the next force begins. Null while none is put off.
    private @Nullable Timer timer;

    /// `whenGathered` hears that the time is over and a force has begun that was put off.
    GroupCommit(
            Log log, Lane lane, Clock clock, long gatherNanos, Runnable whenGathered, Consumer<IOException> failed) {
        this.whenGathered = whenGathered;
        this.log = log;
        this.lane = lane;
        this.clock = clock;
        this.gatherNanos = gatherNanos;
        this.failed = failed;
        asked = log.end();
    }

    /// A pass wrote something: it is forced now or soon, or with what is put off already.
    void written(boolean leads) throws IOException {
        if (isStopped) return;
        long sinceNanos = clock.nanos() - beganNanos;
        boolean isEnough = log.end() - asked >= ENOUGH_BYTES;
        boolean isGathering = leads && carried >= GATHER_FROM_BYTES && sinceNanos < gatherNanos && !isEnough;
        if (!isGathering) force();
        else if (timer == null) timer = lane.at(beganNanos + gatherNanos, this::forceGathered);
    }

    /// True if all that is written from `position` on waits for a force that is put off.
    boolean isPutOff(long position) {
        return timer != null && position >= asked;
    }

    private void forceGathered() {
        timer = null;
        if (isStopped) return;
        try {
            force();
            whenGathered.run();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    private void force() throws IOException {
        if (timer != null) timer.cancel();
        timer = null;
        beganNanos = clock.nanos();
        carried = log.end() - asked;
        asked = log.end();
        log.persist();
    }

    /// Nothing is forced any more.
    void stop() {
        isStopped = true;
        if (timer != null) timer.cancel();
        timer = null;
    }
}
