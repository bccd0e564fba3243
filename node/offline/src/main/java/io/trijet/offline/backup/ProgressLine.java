// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import io.trijet.broker.backup.BackupProgress;
import java.io.Console;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;

/// Shows the progress of a backup or restore: a bar for each shard, redrawn continuously on a terminal and otherwise
/// printed once.
final class ProgressLine implements BackupProgress {
    private static final int BAR_CHARS = 30;
    private static final double MIB = 1 << 20;

    private final PrintStream out;
    private final boolean isTerminal =
            Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    private String shard = "";
    private long start;
    private long end;
    private long position;
    private int drawnPercent = -1;
    /// The bytes copied so far, excluding the log range in progress.
    private long copiedBytes;

    /// The bytes copied so far from the current shard's kept files (messages retained beyond the commit log).
    private long keptBytes;

    ProgressLine(PrintStream out) {
        this.out = out;
    }

    @Override
    public void copyStarted(String name, long from, long until) {
        copiedBytes += position - start;
        endKeptLine();
        boolean isRepeated = name.equals(shard) && from >= until;
        shard = name;
        start = from;
        end = until;
        drawnPercent = isRepeated ? 100 : -1;
        at(from);
    }

    @Override
    public void at(long reached) {
        position = reached;
        boolean isDone = reached >= end;
        int percent = isDone ? 100 : (int) (100.0 * (reached - start) / (end - start));
        if (percent == drawnPercent || (!isTerminal && !isDone)) return;
        drawnPercent = percent;
        int filled = percent * BAR_CHARS / 100;
        out.printf(
                Locale.ROOT,
                "%s%s [%s%s] %3d %%  %.1f MiB%s",
                isTerminal ? "\r" : "",
                shard,
                "#".repeat(filled),
                ".".repeat(BAR_CHARS - filled),
                percent,
                (reached - start) / MIB,
                isDone ? "\n" : "");
        out.flush();
    }

    @Override
    public void kept(String name, long bytes) {
        copiedBytes += bytes;
        keptBytes += bytes;
        if (isTerminal) out.print("\r" + keptLine());
        out.flush();
    }

    private void endKeptLine() {
        if (keptBytes > 0) out.println(isTerminal ? "" : keptLine());
        keptBytes = 0;
    }

    private String keptLine() {
        return String.format(Locale.ROOT, "%s messages kept longer than the log  %.1f MiB", shard, keptBytes / MIB);
    }

    @Override
    public void note(String text) {
        out.println("trijet: " + text);
    }

    /// Returns the total size copied, formatted for display.
    String copied() {
        return String.format(Locale.ROOT, "%.1f MiB", (copiedBytes + position - start) / MIB);
    }
}
