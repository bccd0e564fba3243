// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Finds where a consumer group goes on in a queue of the destination: at the first message that it has consumed at
/// neither site. For one search.
///
/// It judges every message on its way, by the `CopyIndex` where it can. A binary search would be wrong: a send that was
/// given up may be stored after later ones.
final class ProgressSearch {
    /// What the group has done at the source. `wanted` is its next offset in the queue of a copy's original; `others`
    /// tells whether it has consumed a message that this mirror did not bring.
    record AtSource(
            String mirror,
            ToLongFunction<CopyMark> wanted,
            Function<QueueScan.Entry, CompletableFuture<Boolean>> others) {}

    /// `isHeld`: the message there is not of this mirror.
    record Stop(long nextOffset, boolean isHeld) {}

    private final QueueScan queue;
    private final CopyIndex index;
    private final AtSource source;
    private long at;

    ProgressSearch(QueueScan queue, CopyIndex index, AtSource source) {
        this.queue = queue;
        this.index = index;
        this.source = source;
    }

    /// At `begin` or behind it. Only what lies before `end` is looked at.
    CompletableFuture<Stop> stop(long begin, long end) {
        at = begin;
        return Steps.until(() -> {
            if (at >= end) return completedFuture(Optional.of(new Stop(Math.max(begin, end), false)));
            var run = index.at(at);
            if (run.isPresent())
                return completedFuture(
                        pass(run.get().at(at), Math.min(end, run.get().end())));
            return queue.first(at, end, _ -> true).thenCompose(next -> {
                at = next.map(QueueScan.Entry::offset).orElse(end);
                return next.isPresent() ? judge(next.get()) : completedFuture(Optional.empty());
            });
        });
    }

    private CompletableFuture<Optional<Stop>> judge(QueueScan.Entry entry) {
        var own = entry.mark().filter(mark -> mark.mirror().equals(source.mirror));
        if (own.isPresent()) {
            index.add(at, own.get());
            return completedFuture(pass(own.get(), at + 1));
        }
        return source.others.apply(entry).thenApply(isConsumed -> {
            if (!isConsumed) return Optional.of(new Stop(at, true));
            at++;
            return Optional.empty();
        });
    }

    /// Up to `end` there are copies of consecutive originals, from the one with this mark on.
    private Optional<Stop> pass(CopyMark mark, long end) {
        at += Math.clamp(source.wanted.applyAsLong(mark) - mark.offset(), 0, end - at);
        return at < end ? Optional.of(new Stop(at, false)) : Optional.empty();
    }
}
