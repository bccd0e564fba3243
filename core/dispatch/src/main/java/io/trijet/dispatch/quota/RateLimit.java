// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// A token bucket: enforces an average rate, with bursts of at most one second's worth. Thread-safe.
///
/// An excess is carried as debt and paid off over time. So a message that is larger than the rate gets through, and the
/// average rate still holds.
final class RateLimit {
    static final long SECOND = 1_000_000_000L;

    /// The state of the token bucket at time `seenNanos`. `paidNanos` is the time at which the bucket will be full
    /// again if nothing more is taken.
    private record State(long perSecond, long paidNanos, long seenNanos) {
        /// Returns the state at `nowNanos`, after refilling the bucket for the elapsed time. If the rate has
        /// changed, the remaining refill time is recomputed for the new rate.
        State at(long newPerSecond, long nowNanos) {
            long backNanos = seenNanos - nowNanos;
            // Another thread read the clock later but updated first, so the interval is already credited.
            if (backNanos > 0 && backNanos < SECOND) return at(newPerSecond, seenNanos);
            // If the clock went backwards, the amount of debt stays the same.
            long asOfNanos = backNanos > 0 ? seenNanos : nowNanos;
            long owedNanos = Math.max(0, paidNanos - asOfNanos);
            if (newPerSecond != perSecond) owedNanos = (long) ((double) owedNanos * perSecond / newPerSecond);
            return new State(newPerSecond, nowNanos + owedNanos, nowNanos);
        }

        State with(long amount) {
            return new State(perSecond, paidNanos + (long) ((double) amount * SECOND / perSecond), seenNanos);
        }

        long owedNanos() {
            return paidNanos - seenNanos;
        }
    }

    private final AtomicReference<State> state;

    RateLimit(long nowNanos) {
        state = new AtomicReference<>(new State(1, nowNanos, nowNanos));
    }

    private State state() {
        return Objects.requireNonNull(state.get());
    }

    /// Returns the delay until usage is within the rate again, or 0 if it already is. The rate may differ between
    /// calls.
    long waitNanos(long perSecond, long nowNanos) {
        return Math.max(0, state().at(perSecond, nowNanos).owedNanos() - SECOND);
    }

    /// Charges `amount` to the bucket.
    void take(long amount, long perSecond, long nowNanos) {
        state.updateAndGet(before -> before.at(perSecond, nowNanos).with(amount));
    }

    /// Returns whether the token bucket is full, which makes it equivalent to a new one.
    boolean isIdle(long nowNanos) {
        var now = state();
        return now.at(now.perSecond, nowNanos).owedNanos() == 0;
    }
}
