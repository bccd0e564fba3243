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

    /// Shows from now on that `done` of `total` messages are through with `what`, until the answer is closed.
    Shown begin(String what, long total, LongSupplier done);

    /// Closing it shows the last state.
    interface Shown extends AutoCloseable {
        @Override
        void close();
    }

    /// Progress of a run, on standard error: a bar that moves on a terminal, else a line now and then.
    public static final class ProgressBar implements Progress.Shown {
        private static final int WIDTH = 30;
        private static final Duration BETWEEN_PICTURES = Duration.ofMillis(200);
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
                    ? RepeatedTask.after(BETWEEN_PICTURES, "progress", () -> show(""))
                    : RepeatedTask.after(BETWEEN_LINES, "progress", () -> show("\n"));
        }

        /// Bars on `err`.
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

        /// One state as text. Pure.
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
