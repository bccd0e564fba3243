// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// The backlog of one queue: the messages not yet copied. It is fetched from the source for each report, so that an
/// unresponsive link shows as unknown and not as zero.
final class Backlog {
    /// `waiting` is -1 if it is not known. `behindMillis` is the age of the oldest message that waits; while that is
    /// not known, it goes on growing from when it last was.
    record Lag(long waiting, long behindMillis) {}

    private final MirrorParts parts;
    private final MessageQueue from;
    /// No message that waits was stored earlier, unless it waited before the mirror started.
    private long oldestMillis;

    Backlog(MirrorParts parts, MessageQueue from) {
        this.parts = parts;
        this.from = from;
        oldestMillis = parts.timer().wallMillis();
    }

    /// `next` gives the first offset that is not copied; negative while that is not known.
    CompletableFuture<Lag> measure(LongSupplier next) {
        long askedMillis = parts.timer().wallMillis();
        long before = next.getAsLong();
        var known = parts.source().end(from).thenCompose(end -> {
            long offset = next.getAsLong();
            // Above the end, the source has lost messages that were copied, and may have others there.
            if (offset < 0 || before > end) return completedFuture(-1L);
            if (offset >= end) {
                oldestMillis = askedMillis;
                return completedFuture(0L);
            }
            return oldest(offset).thenApply(_ -> end - offset);
        });
        return Steps.orElse(known, _ -> completedFuture(-1L))
                .thenApply(waiting -> new Lag(
                        waiting, waiting == 0 ? 0 : Math.max(0, parts.timer().wallMillis() - oldestMillis)));
    }

    private CompletableFuture<Void> oldest(long offset) {
        return parts.source().read(from, offset, 1).thenAccept(pulled -> {
            if (pulled.messages().isEmpty())
                throw new SiteException(SiteException.Kind.BUSY, "offset " + offset + " is not readable");
            oldestMillis = pulled.messages().getFirst().storeTimestamp();
        });
    }
}
