// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Clock;

/// A simulated node's clock. Monotonic time has its own origin and speed and never jumps; the wall clock jumps when a
/// test sets it.
public final class VirtualClock implements Clock {
    /// The wall time at which a simulation starts: 2026-01-01T00:00:00Z.
    public static final long FIRST_WALL_MILLIS = 1_767_225_600_000L;

    private static final long MILLION = 1_000_000;

    private final World world;
    private final long originNanos;
    private final long driftPerMillion;
    private long wallOffsetMillis;

    public VirtualClock(World world) {
        this(world, 0, 0);
    }

    /// Creates a clock that starts at `originNanos` and gains `driftPerMillion` microseconds per second.
    public VirtualClock(World world, long originNanos, long driftPerMillion) {
        if (Math.abs(driftPerMillion) > MILLION / 2)
            throw new IllegalArgumentException("drift must be within 50 %, was " + driftPerMillion + " ppm");
        this.world = world;
        this.originNanos = originNanos;
        this.driftPerMillion = driftPerMillion;
    }

    @Override
    public long nanos() {
        long passed = world.nanos();
        return originNanos + passed + scaled(passed, driftPerMillion, MILLION);
    }

    @Override
    public long wallMillis() {
        return FIRST_WALL_MILLIS + wallOffsetMillis + (nanos() - originNanos) / MILLION;
    }

    /// Moves the wall clock by `millis`, backwards if negative.
    public void jumpWall(long millis) {
        wallOffsetMillis += millis;
    }

    /// Sets the wall clock's offset from the correct time; a negative offset puts it behind.
    public void setWall(long aheadMillis) {
        wallOffsetMillis = aheadMillis;
    }

    /// Returns whether the wall clock has no offset from the correct time.
    public boolean isWallRight() {
        return wallOffsetMillis == 0;
    }

    /// Returns the earliest simulated time at which this clock reaches `deadlineNanos`.
    long worldNanos(long deadlineNanos) {
        long passed = deadlineNanos - originNanos;
        if (passed <= 0) return 0;
        if (driftPerMillion == 0) return passed;
        long guess = scaled(passed, MILLION, MILLION + driftPerMillion);
        while (guess + scaled(guess, driftPerMillion, MILLION) < passed) guess++;
        return guess;
    }

    /// Computes `value * numerator / denominator` without overflow.
    private static long scaled(long value, long numerator, long denominator) {
        return value / denominator * numerator + value % denominator * numerator / denominator;
    }
}
