// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.body.MessageQueue;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// Lets scans of one queue share the pages they read. Several consumer groups, and several queues that are mirrored
/// into one, search the same messages at the same time, and each page crosses the link with all its message bodies.
///
/// A scan gets only pages that were requested after it began, so it sees nothing older than if it had read them itself.
final class SharedPages {
    static final Tunable MAX_PAGES = new Tunable("SharedPages.MAX_PAGES", 128, 1);

    private record Read(MessageQueue queue, long offset, long number, CompletableFuture<QueueScan.Page> page) {
        boolean has(long wanted) {
            return switch (page.state()) {
                case RUNNING -> wanted == offset;
                case SUCCESS -> wanted >= offset && wanted < page.resultNow().nextOffset();
                case FAILED, CANCELLED -> false;
            };
        }
    }

    private final ArrayDeque<Read> newestFirst = new ArrayDeque<>();
    private final int maxPages;
    private long readCount;

    SharedPages(Tuning tuning) {
        maxPages = tuning.get(MAX_PAGES);
    }

    QueueScan scan(MessageQueue queue, LongFunction<CompletableFuture<QueueScan.Page>> reader) {
        long since = readCount;
        return new QueueScan(offset -> {
            for (var read : newestFirst)
                if (read.number >= since && read.queue.equals(queue) && read.has(offset)) return read.page;
            var read = new Read(queue, offset, readCount++, reader.apply(offset));
            newestFirst.addFirst(read);
            if (newestFirst.size() > maxPages) newestFirst.removeLast();
            return read.page;
        });
    }
}
