// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.tools.cli.Output;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.Consumer;

/// Shows on standard error what a startup is waiting for: one line that is rewritten on a terminal, otherwise an
/// occasional line when the text changes. Single-threaded. Closing it clears the line.
public final class StartLine implements Consumer<String>, AutoCloseable {
    private static final int WIDTH = 79;
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);
    /// The format that rewrites the current line. It leaves the cursor at the start, so that other output
    /// overwrites the line.
    private static final String REWRITE_FORMAT = "\r\033[K%s\r";

    private final PrintStream err;
    private final boolean isTerminal;
    private final long beganNanos = System.nanoTime();
    private long reportedNanos = beganNanos;
    private String reported = "";

    StartLine(PrintStream err, boolean isTerminal) {
        this.err = err;
        this.isTerminal = isTerminal;
    }

    /// Returns a progress line on this process's standard error.
    public static StartLine onError() {
        return new StartLine(System.err, Output.isTerminal());
    }

    @Override
    public void accept(String words) {
        long now = System.nanoTime();
        var seconds = Duration.ofNanos(now - beganNanos).toSeconds();
        if (isTerminal) {
            err.printf(REWRITE_FORMAT, truncate("trijet: " + seconds + " s; " + words));
        } else if (!words.equals(reported) && now - reportedNanos >= BETWEEN_LINES.toNanos()) {
            err.println("trijet: " + seconds + " s; " + words);
            reported = words;
            reportedNanos = now;
        }
        err.flush();
    }

    /// Truncates a line to `WIDTH`, because a line that wraps cannot be rewritten.
    static String truncate(String line) {
        return line.length() <= WIDTH ? line : line.substring(0, WIDTH - 1) + "…";
    }

    @Override
    public void close() {
        if (isTerminal) err.printf(REWRITE_FORMAT, "");
        err.flush();
    }
}
