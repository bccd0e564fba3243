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

    /// The rate is used up until `paidNanos`; `seenNanos` is when that was found.
    private record State(long perSecond, long paidNanos, long seenNanos) {
        /// As of now: after a pause nothing is left to pay, and at another rate the same amount takes another time.
        State at(long newPerSecond, long nowNanos) {
            long backNanos = seenNanos - nowNanos;
            // Another thread read the clock later and came first: the time in between is credited already.
            if (backNanos > 0 && backNanos < SECOND) return at(newPerSecond, seenNanos);
            // A clock that went back takes the debt with it.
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

    /// How long it takes until the rate is kept again; 0 if it is. The rate may be another each time.
    long waitNanos(long perSecond, long nowNanos) {
        return Math.max(0, state().at(perSecond, nowNanos).owedNanos() - SECOND);
    }

    /// Counts what has come.
    void take(long amount, long perSecond, long nowNanos) {
        state.updateAndGet(before -> before.at(perSecond, nowNanos).with(amount));
    }

    /// Nothing is owed: a new one would say the same.
    boolean isIdle(long nowNanos) {
        var now = state();
        return now.at(now.perSecond, nowNanos).owedNanos() == 0;
    }
}
