// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalInt;

/// The election and leadership timeouts of one member, which adapt to slow machines.
///
/// If a leader is replaced early because it was silent, the timeouts double (`TimeoutScale`): on an overloaded machine
/// every member pauses now and then, and a new leader would too. A leadership transfer or a lost connection is not mere
/// silence: it changes no timeout and is handled at the usual speed.
///
/// The timeouts also double with each further consecutive term without a leader, which means that votes take longer
/// than candidates wait for them, for example on a slow disk. Owned by `RaftMember`.
final class ElectionTimeouts {
    /// A shorter leadership ended early.
    static final long SOON_NANOS = 30_000_000_000L;

    private final ConsensusConfig config;
    private final TimeoutScale scale;
    /// Terms in a row that ended without a known leader. The term of the start does not count.
    private int unledTerms = -1;
    private long ledSinceNanos;
    private long lastContactNanos;
    private boolean isExcused;
    private boolean hasOverslept;
    private long restlessUntilNanos = Long.MIN_VALUE;
    /// The leader whose leadership ended early, apparently because of silence.
    private OptionalInt replaced = OptionalInt.empty();

    ElectionTimeouts(ConsensusConfig config) {
        this.config = config;
        this.scale = new TimeoutScale(config.maxElectionNanos());
    }

    /// True if no leadership has ended early lately and no member was silent for long, so that leaders may be
    /// moved for other reasons.
    boolean isCalm(long nowNanos) {
        return scale.factor() <= 2 && nowNanos >= restlessUntilNanos;
    }

    /// Shortest election timeout at present: shorter silence has no consequence.
    long minNanos() {
        return scale.of(config.minElectionNanos());
    }

    ConsensusConfig.Range election() {
        return scaled(config.election());
    }

    /// The wait after a lost election, and while another member campaigns.
    ConsensusConfig.Range retry() {
        return scaled(config.retry());
    }

    private ConsensusConfig.Range scaled(ConsensusConfig.Range calm) {
        return scale.factor() == 1
                ? calm
                : new ConsensusConfig.Range(scale.of(calm.minNanos()), scale.of(calm.maxNanos()));
    }

    /// A leader of the current term is known from now on.
    void leads(long nowNanos) {
        ledSinceNanos = nowNanos;
        lastContactNanos = nowNanos;
        isExcused = false;
        hasOverslept = false;
        unledTerms = 0;
    }

    /// The leader ends its leadership itself, not by silence.
    void excuse() {
        isExcused = true;
    }

    /// Another term began, so `leader` no longer leads.
    void replaces(int leader, boolean wasSilent, long nowNanos) {
        if (isExcused || !wasSilent || nowNanos - ledSinceNanos >= SOON_NANOS) return;
        scale.mistake(nowNanos);
        restlessUntilNanos = nowNanos + TimeoutScale.CALM_NANOS;
        replaced = OptionalInt.of(leader);
    }

    /// Another term began, and no leader of the last one is known. A single split vote is normal.
    void nobodyLed(long nowNanos) {
        unledTerms++;
        if (unledTerms > 1) scale.mistake(nowNanos);
    }

    /// The connection to the member broke. If it was the last leader, it was rightly replaced.
    void lost(int member) {
        if (replaced.isEmpty() || replaced.getAsInt() != member) return;
        scale.takeBack();
        restlessUntilNanos = Long.MIN_VALUE;
        replaced = OptionalInt.empty();
    }

    /// The leader sent something.
    void heard(long nowNanos) {
        long silentNanos = nowNanos - lastContactNanos;
        lastContactNanos = nowNanos;
        hasOverslept = false;
        silenceEnded(silentNanos, nowNanos);
    }

    void silenceEnded(long silentNanos, long nowNanos) {
        scale.silenceEnded(silentNanos, config.minElectionNanos(), nowNanos);
    }

    /// As leader: a member answered something sent since.
    void awake() {
        hasOverslept = false;
    }

    /// True if this member was itself paused when the deadline passed: the awaited message may have arrived and
    /// will be read next. True only once until a message from another member is received, so that a slow member
    /// does not wait forever.
    boolean wasAsleep(long deadlineNanos, long nowNanos) {
        if (hasOverslept || nowNanos - deadlineNanos < config.retry().minNanos()) return false;
        hasOverslept = true;
        return true;
    }
}
