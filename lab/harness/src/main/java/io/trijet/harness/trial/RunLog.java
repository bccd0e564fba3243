// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// The timestamped events of a run, reported immediately and retained. Thread-safe.
public final class RunLog {
    private final long beganNanos = System.nanoTime();
    private final Consumer<String> progress;
    private final List<Event> events = new ArrayList<>();

    /// An event, with its time in seconds since the start of the run.
    public record Event(double seconds, String what) {}

    public RunLog(Consumer<String> progress) {
        this.progress = progress;
    }

    public synchronized void note(String what) {
        double seconds = seconds(System.nanoTime());
        events.add(new Event(seconds, what));
        progress.accept(String.format(Locale.ROOT, "  %6.1f s  %s", seconds, what));
    }

    /// Converts a `System.nanoTime` value to seconds since the start of the run, rounded to a tenth.
    public double seconds(long nanos) {
        return Math.round((nanos - beganNanos) / 1e8) / 10.0;
    }

    public synchronized List<Event> events() {
        return List.copyOf(events);
    }
}
