// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.tools.mirror.QueueReader.UnreadableException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Searches one queue, page by page, and keeps the last page. One thread.
final class QueueScan {
    /// `mark` is empty for an original. `storedMillis` is when the original was stored, also for a copy.
    record Entry(long offset, long storedMillis, Optional<CopyMark> mark) {}

    /// All messages from where it was asked for up to `nextOffset`.
    record Page(List<Entry> entries, long nextOffset) {}

    interface Pages {
        Page from(long offset) throws UnreadableException, InterruptedException;
    }

    private final Pages pages;
    private long pageOffset;
    private Page page = new Page(List.of(), 0);

    QueueScan(Pages pages) {
        this.pages = pages;
    }

    /// The first that is `wanted` at `from` or behind it, and before `end`.
    Optional<Entry> first(long from, long end, Predicate<Entry> wanted)
            throws UnreadableException, InterruptedException {
        for (long at = from; at < end; at = page.nextOffset) {
            if (at < pageOffset || at >= page.nextOffset) turnTo(at);
            for (var entry : page.entries)
                if (entry.offset >= at && entry.offset < end && wanted.test(entry)) return Optional.of(entry);
        }
        return Optional.empty();
    }

    /// A replica that does not have a message yet must not make it seem that there is none.
    private void turnTo(long offset) throws UnreadableException, InterruptedException {
        var read = pages.from(offset);
        if (read.nextOffset <= offset) throw new UnreadableException("offset " + offset + " is not served yet");
        page = read;
        pageOffset = offset;
    }
}
