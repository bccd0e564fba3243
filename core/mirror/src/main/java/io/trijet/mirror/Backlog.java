// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// The backlog of one queue: the messages not yet copied. It is fetched from the source for each report, so that an
/// unresponsive link shows as unknown and not as zero.
final class Backlog {
    /// The size and age of a backlog. `waiting` is the number of messages, or -1 if unknown. `behindMillis` is the
    /// age of the oldest one; while it cannot be measured, it grows from the last measured value.
    record Lag(long waiting, long behindMillis) {}

    private final MirrorParts parts;
    private final MessageQueue from;
    /// The store time of the oldest uncopied message as last measured, or the last time at which the backlog was
    /// empty. Before the first measurement, it is the time at which copying started.
    private long oldestMillis;

    Backlog(MirrorParts parts, MessageQueue from) {
        this.parts = parts;
        this.from = from;
        oldestMillis = parts.timer().wallMillis();
    }

    /// Measures the backlog. `next` supplies the first uncopied offset, or a negative value while that is unknown.
    CompletableFuture<Lag> measure(LongSupplier next) {
        long askedMillis = parts.timer().wallMillis();
        long before = next.getAsLong();
        var known = parts.source().end(from).thenCompose(end -> {
            long offset = next.getAsLong();
            // If the offset exceeds the end, the source has lost copied messages and may have reused their
            // offsets.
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
