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
    /// The lookups that determine whether a consumer group has already consumed a destination message at the
    /// source.
    ///
    /// For a message that this mirror copied, `wanted` returns the group's offset in the original's queue, and
    /// `isLost` whether the source has lost the original. For a message that went in the opposite direction,
    /// `others` returns whether the group has consumed its copy at the source.
    record AtSource(
            String mirror,
            ToLongFunction<CopyMark> wanted,
            Function<MirroredPlace, CompletableFuture<Boolean>> isLost,
            Function<QueueScan.Entry, CompletableFuture<Boolean>> others) {}

    /// The offset at which the group resumes in the destination queue. `isHeld` is true if the search was blocked
    /// by an unconsumed message that this mirror did not copy, or that the source has lost.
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

    /// Advances the search through a range of consecutively mirrored messages, skipping those consumed at the
    /// source. Returns the position of the first unconsumed one, or empty on reaching `end`. `mark` is the source
    /// location of the range's first message.
    private Optional<Stop> skipConsumed(CopyMark mark, long end) {
        at += Math.clamp(source.wanted.applyAsLong(mark) - mark.offset(), 0, end - at);
        return at < end ? Optional.of(new Stop(at, false)) : Optional.empty();
    }
}
