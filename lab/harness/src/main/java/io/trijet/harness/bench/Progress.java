// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.RepeatedTask;
import io.trijet.tools.cli.Output;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/// Shows the progress of a long-running task.
public interface Progress {
    /// Shows nothing.
    Progress NONE = (_, _, _) -> () -> {};

    /// Shows the progress of a task until the returned handle is closed. `what` is the task's label, and `done`
    /// supplies the number of items finished out of `total`.
    Shown begin(String what, long total, LongSupplier done);

    /// A handle to a progress display. Closing it shows the final state.
    interface Shown extends AutoCloseable {
        @Override
        void close();
    }

    /// Shows the progress of a run on standard error: as an animated bar on a terminal, and otherwise as periodic
    /// lines.
    public static final class ProgressBar implements Progress.Shown {
        private static final int WIDTH = 30;
        private static final Duration REDRAW_INTERVAL = Duration.ofMillis(200);
        private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

        private final PrintWriter err;
        private final String what;
        private final long total;
        private final LongSupplier done;
        private final boolean isTerminal = Output.isTerminal();
        private final long startNanos = System.nanoTime();
        private final RepeatedTask painting;

        private ProgressBar(PrintWriter err, String what, long total, LongSupplier done) {
            this.err = err;
            this.what = what;
            this.total = total;
            this.done = done;
            this.painting = isTerminal
                    ? RepeatedTask.after(REDRAW_INTERVAL, "progress", () -> show(""))
                    : RepeatedTask.after(BETWEEN_LINES, "progress", () -> show("\n"));
        }

        /// Returns a `Progress` that draws bars on `err`.
        public static Progress on(PrintWriter err) {
            return (what, total, done) -> {
                var bar = new ProgressBar(err, what, total, done);
                bar.painting.start();
                return bar;
            };
        }

        private void show(String end) {
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            err.print((isTerminal ? "\r" : "") + text(what, done.getAsLong(), total, seconds) + end);
            err.flush();
        }

        /// Formats the bar, the counts, the rate and the remaining time as one line. Pure.
        static String text(String what, long done, long total, double seconds) {
            double share = total == 0 ? 1 : Math.min(1, (double) done / total);
            int filled = (int) (share * WIDTH);
            double rate = seconds <= 0 ? 0 : done / seconds;
            var left = rate <= 0 ? "?" : String.format(Locale.ROOT, "%.0f", Math.max(0, total - done) / rate);
            return String.format(
                    Locale.ROOT,
                    "%-8s [%s%s] %3.0f %%  %,d of %,d  %,.0f/s  %s s left   ",
                    what,
                    "#".repeat(filled),
                    ".".repeat(WIDTH - filled),
                    share * 100,
                    done,
                    total,
                    rate,
                    left);
        }

        @Override
        public void close() {
            painting.close();
            show("\n");
        }
    }
}
