// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Checks the evidence of the `Bookmark`s of one source queue. It compares messages, so it detects a restore, a forced
/// recovery, a rebuilt site and a recreated topic on any broker.
final class HistoryCheck {
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();
    /// The delay between data-loss checks of an idle queue, per byte that a check reads. It limits their traffic to
    /// about 4 KB/s.
    private static final long IDLE_NANOS_PER_BYTE = 250_000;

    private final MirrorParts parts;
    private final MessageQueue from;
    /// The start time of the last successful check of the destination.
    private long checkedNanos;
    /// The number of calls to `backdate`. A running check uses it to detect that more messages need verification,
    /// in which case it does not cache its result.
    private long backdateCount;

    private long checkedBytes;
    private boolean hasSeenLoss;

    HistoryCheck(MirrorParts parts, MessageQueue from) {
        this.parts = parts;
        this.from = from;
        expire();
    }

    boolean isDueWhileIdle() {
        return ageNanos() >= Math.max(IDLE_NANOS, checkedBytes * IDLE_NANOS_PER_BYTE);
    }

    private long ageNanos() {
        return parts.timer().nanos() - checkedNanos;
    }

    /// Discards the cached result, so that the next check queries the destination.
    void expire() {
        checkedNanos = parts.timer().nanos() - MirrorParts.HISTORY_CHANGE.toNanos();
    }

    /// Treats the last successful check as no more recent than `nanos`, so that its cached result expires sooner.
    /// Called when the mirror starts to rely on more destination messages, which were last seen at that time.
    void backdate(long nanos) {
        backdateCount++;
        if (nanos - checkedNanos < 0) checkedNanos = nanos;
    }

    CompletableFuture<Boolean> holds(Bookmark bookmark) {
        return holdsAtSource(bookmark).thenCombine(holdsAtDestination(bookmark), (atSource, atDestination) -> {
            hasSeenLoss |= !atSource;
            return atSource && atDestination;
        });
    }

    /// Returns whether a check has detected data loss in either cluster. Messages removed by retention do not
    /// count.
    boolean hasSeenLoss() {
        return hasSeenLoss;
    }

    void forgetLoss() {
        hasSeenLoss = false;
    }

    CompletableFuture<Boolean> holdsAtSource(Bookmark bookmark) {
        return lastRead(bookmark).thenApply(result -> !(result instanceof PlaceLookup.Result.Missing));
    }

    private CompletableFuture<PlaceLookup.Result> lastRead(Bookmark bookmark) {
        if (bookmark.nextOffset() == 0) return completedFuture(new PlaceLookup.Result.Deleted());
        return new PlaceLookup(parts.source(), from.topic())
                .find(from, bookmark.nextOffset() - 1, entry -> entry.storedMillis() == bookmark.lastMillis());
    }

    /// Returns whether the destination still has the messages that the bookmark refers to. If retention has removed
    /// one, the check passes only if the source has removed the copied messages too. A success is cached for
    /// `HISTORY_CHANGE`, because an outage that loses data is assumed to last longer.
    CompletableFuture<Boolean> holdsAtDestination(Bookmark bookmark) {
        if (ageNanos() < MirrorParts.HISTORY_CHANGE.toNanos()) return completedFuture(true);
        long beganNanos = parts.timer().nanos();
        long beganCount = backdateCount;
        return findAll(bookmark.anchors().places())
                .thenCompose(results -> {
                    checkedBytes = found(results).stream()
                            .mapToLong(QueueScan.Entry::bytes)
                            .sum();
                    boolean isLost = results.contains(new PlaceLookup.Result.Missing());
                    hasSeenLoss |= isLost;
                    if (isLost) return completedFuture(false);
                    return results.contains(new PlaceLookup.Result.Deleted())
                            ? lastRead(bookmark).thenApply(PlaceLookup.Result.Deleted.class::isInstance)
                            : completedFuture(true);
                })
                .thenApply(holds -> {
                    if (holds && backdateCount == beganCount) checkedNanos = beganNanos;
                    return holds;
                });
    }

    /// Returns a bookmark for resuming right after the given mirrored message at the destination. Returns empty if
    /// that is unsafe, because the source has lost the original or the destination has lost earlier messages.
    CompletableFuture<Optional<Bookmark>> after(QueueScan.Entry copy) {
        var provenance = copy.provenance().orElseThrow();
        return lookUp(new StoredBookmark(
                        provenance.mark().offset() + 1, provenance.originalMillis(), provenance.anchors()))
                .thenApply(found ->
                        found.map(bookmark -> bookmark.with(bookmark.anchors().after(copy.place()))));
    }

    /// Verifies stored mirroring progress against both clusters. Returns empty, and sets `hasSeenLoss`, if either
    /// has lost a message that it refers to.
    CompletableFuture<Optional<Bookmark>> verify(StoredBookmark stored) {
        return lookUp(stored).thenApply(found -> {
            hasSeenLoss |= found.isEmpty();
            return found;
        });
    }

    private CompletableFuture<Optional<Bookmark>> lookUp(StoredBookmark stored) {
        var bookmark = new Bookmark(stored.nextOffset(), stored.lastMillis(), Anchors.NONE);
        return holdsAtSource(bookmark).thenCombine(findAll(stored.anchors()), (holds, results) -> {
            if (!holds || results.contains(new PlaceLookup.Result.Missing())) return Optional.empty();
            return Optional.of(bookmark.with(Anchors.NONE.with(found(results))));
        });
    }

    private static List<QueueScan.Entry> found(List<PlaceLookup.Result> results) {
        var found = new ArrayList<QueueScan.Entry>();
        for (var result : results) if (result instanceof PlaceLookup.Result.Found(var entry)) found.add(entry);
        return found;
    }

    private CompletableFuture<List<PlaceLookup.Result>> findAll(List<MirroredPlace> places) {
        return Steps.all(places, place -> new PlaceLookup(parts.destination(), from.topic()).find(place));
    }
}
