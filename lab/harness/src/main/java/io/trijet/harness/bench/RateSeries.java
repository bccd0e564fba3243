// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.RepeatedTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Samples a counter four times a second while it is open, for a chart.
public final class RateSeries implements AutoCloseable {
    private static final Duration STEP = Duration.ofMillis(250);

    private final LongSupplier counter;
    private final long startNanos = System.nanoTime();
    private final List<Point> points = new ArrayList<>();
    private final RepeatedTask notes = RepeatedTask.withFixedDelay(STEP, "course", this::note);

    /// The value of the counter at `seconds` after the start.
    public record Point(double seconds, long count) {}

    private RateSeries(LongSupplier counter) {
        this.counter = counter;
    }

    public static RateSeries start(LongSupplier counter) {
        var course = new RateSeries(counter);
        course.notes.start();
        return course;
    }

    private synchronized void note() {
        points.add(new Point(seconds(), counter.getAsLong()));
    }

    /// Returns the seconds elapsed since the start.
    public double seconds() {
        return BenchReport.rounded((System.nanoTime() - startNanos) / 1e9);
    }

    /// Takes one more sample, and returns all samples since the start.
    public synchronized List<Point> points() {
        note();
        return List.copyOf(points);
    }

    @Override
    public void close() {
        notes.close();
    }
}
