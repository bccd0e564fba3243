// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Finds the offset at which mirroring of one queue resumes, at startup and after every failure.
///
/// It trusts an offset only if the destination has a copy of the preceding message and the source still has that same
/// message at that offset. A lost response, a source that has lost its log tail, a recreated topic and a second
/// destination therefore cause duplicates at worst, never a gap.
final class ResumePoint {
    /// How far back to search for the last copies among the messages that other producers sent to the queue.
    static final long LOOKS_BACK = 2_000;
    /// How far before the committed offset an original is looked for: one pull.
    private static final long ORIGINAL_WITHIN = 32;

    private final MirrorParts parts;
    private final MessageQueue from;
    private final MessageQueue to;
    private Optional<QueueScan.Entry> lastCopy = Optional.empty();

    ResumePoint(MirrorParts parts, MessageQueue from, MessageQueue to) {
        this.parts = parts;
        this.from = from;
        this.to = to;
    }

    /// The destination has acknowledged this copy.
    void copied(QueueScan.Entry copy) {
        lastCopy = Optional.of(copy);
    }

    CompletableFuture<Long> find() {
        return parts.destination()
                .extent(to)
                .thenCompose(target -> lastCopies(target)
                        .thenCompose(copies -> parts.source().extent(from).thenCompose(source -> {
                            if (!copies.isEmpty()) return behindNewestThatFits(copies, 0, source);
                            return target.begin() == 0 && target.end() <= LOOKS_BACK
                                    ? completedFuture(source.begin())
                                    : byCommitted(source, target);
                        })));
    }

    /// Those of the newest originals first: a send that was given up may be stored after later ones.
    private CompletableFuture<List<QueueScan.Entry>> lastCopies(SiteQueues.Extent target) {
        var known = lastCopy.filter(copy -> copy.offset() < target.end());
        lastCopy = Optional.empty();
        var copies = new ArrayList<>(known.stream().toList());
        long begin = Math.max(
                Math.max(target.begin(), target.end() - LOOKS_BACK),
                known.map(QueueScan.Entry::offset).orElse(0L));
        return parts.destination()
                .scan(to)
                .first(begin, target.end(), entry -> {
                    if (isOwn(entry)) copies.add(entry);
                    return false;
                })
                .thenApply(_ -> copies.stream()
                        .distinct()
                        .sorted(Comparator.comparingLong(QueueScan.Entry::storedMillis)
                                .thenComparingLong(ResumePoint::originalOffset)
                                .reversed())
                        .toList());
    }

    private boolean isOwn(QueueScan.Entry entry) {
        return entry.mark().filter(mark -> mark.isFrom(parts.name(), from)).isPresent();
    }

    private static long originalOffset(QueueScan.Entry copy) {
        return copy.mark().orElseThrow().offset();
    }

    /// Tries the first, second, fourth and so on.
    private CompletableFuture<Long> behindNewestThatFits(
            List<QueueScan.Entry> copies, int index, SiteQueues.Extent source) {
        if (index >= copies.size()) {
            parts.notes()
                    .accept("the messages in " + MirrorParts.text(from)
                            + " at the source differ from those copied earlier: copying the queue from its beginning");
            return completedFuture(source.begin());
        }
        var copy = copies.get(index);
        long offset = originalOffset(copy);
        if (offset < source.begin()) return behind(copy);
        if (offset >= source.end()) return behindNewestThatFits(copies, 2 * index + 1, source);
        return parts.source().read(from, offset, 1).thenCompose(pulled -> {
            // After a forced recovery the source itself reports where the logs diverged.
            if (pulled.isMoved()) return completedFuture(Math.min(pulled.nextOffset(), offset + 1));
            if (pulled.messages().isEmpty())
                throw new SiteException(SiteException.Kind.BUSY, "offset " + offset + " is not readable yet");
            return pulled.messages().getFirst().storeTimestamp() == copy.storedMillis()
                    ? behind(copy)
                    : behindNewestThatFits(copies, 2 * index + 1, source);
        });
    }

    private CompletableFuture<Long> behind(QueueScan.Entry copy) {
        copied(copy);
        return completedFuture(originalOffset(copy) + 1);
    }

    /// The offset committed at the source may belong to another destination, written by a mirror with the same
    /// name.
    private CompletableFuture<Long> byCommitted(SiteQueues.Extent source, SiteQueues.Extent target) {
        return parts.source().committed(parts.source().reader(), from).thenCompose(committed -> {
            if (committed <= source.begin() || committed > source.end()) return completedFuture(source.begin());
            var originals = new ArrayList<QueueScan.Entry>();
            return parts.source()
                    .scan(from)
                    .first(Math.max(source.begin(), committed - ORIGINAL_WITHIN), committed, entry -> {
                        if (entry.mark().isEmpty()) originals.add(entry);
                        return false;
                    })
                    .thenCompose(
                            _ -> originals.isEmpty() ? completedFuture(true) : wasCopied(originals.getLast(), target))
                    .thenApply(isThere -> isThere ? committed : Long.valueOf(source.begin()));
        });
    }

    /// Also true if the destination may have deleted the copy.
    private CompletableFuture<Boolean> wasCopied(QueueScan.Entry original, SiteQueues.Extent target) {
        return parts.destination()
                .offsetAt(to, original.storedMillis() - MirrorParts.CLOCKS_DIFFER_MILLIS)
                .thenCompose(begin -> parts.destination()
                        .scan(to)
                        .first(
                                begin,
                                target.end(),
                                entry -> isOwn(entry)
                                        && originalOffset(entry) == original.offset()
                                        && entry.storedMillis() == original.storedMillis())
                        .thenApply(copy -> copy.isPresent() || (target.begin() > 0 && begin <= target.begin())));
    }
}
