// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Finds the offset at which a consumer group resumes in a destination queue: the first message that it has not
/// consumed at either site. One instance per search.
///
/// It examines every message in turn, using the `CopyIndex` where possible. A binary search would be wrong: an
/// abandoned send may be stored after later ones.
final class ProgressSearch {
    /// A consumer group's progress at the source. `wanted` returns its next offset in the queue from which a
    /// message was mirrored; that offset does not apply if the source has lost the message (`isLost`). For other
    /// destination messages, `others` returns whether the group has consumed a copy at the source.
    record AtSource(
            String mirror,
            ToLongFunction<CopyMark> wanted,
            Function<MirroredPlace, CompletableFuture<Boolean>> isLost,
            Function<QueueScan.Entry, CompletableFuture<Boolean>> others) {}

    /// The result of a search. `isHeld` is true if this mirror did not copy the message at `nextOffset`, or if the
    /// source has lost its original.
    record Stop(long nextOffset, boolean isHeld) {}

    private final QueueScan queue;
    private final CopyIndex index;
    private final AtSource source;
    private long at;
    private Optional<MirroredPlace> lastRead = Optional.empty();

    ProgressSearch(QueueScan queue, CopyIndex index, AtSource source) {
        this.queue = queue;
        this.index = index;
        this.source = source;
    }

    /// Returns the last message that the search read. The search's result is valid only while the destination has
    /// it.
    Optional<MirroredPlace> lastRead() {
        return lastRead;
    }

    /// Searches from `begin` up to `end`, and returns the offset at which the group resumes.
    CompletableFuture<Stop> stop(long begin, long end) {
        at = begin;
        return Steps.until(() -> {
            if (at >= end) return completedFuture(Optional.of(new Stop(Math.max(begin, end), false)));
            var run = index.at(at);
            if (run.isPresent())
                return completedFuture(
                        skipConsumed(run.get().at(at), Math.min(end, run.get().end())));
            return queue.first(at, end, _ -> true).thenCompose(next -> {
                at = next.map(QueueScan.Entry::offset).orElse(end);
                return next.isPresent() ? examine(next.get()) : completedFuture(Optional.empty());
            });
        });
    }

    private CompletableFuture<Optional<Stop>> examine(QueueScan.Entry entry) {
        lastRead = Optional.of(entry.place());
        var own = entry.provenance().filter(copy -> copy.mark().mirror().equals(source.mirror));
        if (entry.provenance().isEmpty()) return examineOther(entry);
        if (own.isEmpty()) return completedFuture(Optional.of(new Stop(at, true)));
        return source.isLost
                .apply(own.get().original())
                .thenCompose(isLost -> isLost
                        ? examineOther(entry)
                        : completedFuture(skipConsumed(own.get().mark(), at + 1)));
    }

    private CompletableFuture<Optional<Stop>> examineOther(QueueScan.Entry entry) {
        return source.others.apply(entry).thenApply(isConsumed -> {
            if (!isConsumed) return Optional.of(new Stop(at, true));
            at++;
            return Optional.empty();
        });
    }

    /// Skips the consumed messages among consecutive copies that end before `end`; `mark` is the source location of
    /// the first. Returns the first unconsumed one, if any.
    private Optional<Stop> skipConsumed(CopyMark mark, long end) {
        at += Math.clamp(source.wanted.applyAsLong(mark) - mark.offset(), 0, end - at);
        return at < end ? Optional.of(new Stop(at, false)) : Optional.empty();
    }
}
