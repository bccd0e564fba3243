// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The `Bookmark` of one `QueueCopier`, and whether copying may continue from it.
///
/// New evidence may replace the old only after the old was confirmed once more. Otherwise the two could be from before
/// and after a restore, and the loss of the messages between them would go unnoticed.
final class QueueProgress {
    private final MirrorTimer timer;
    private final HistoryCheck history;
    private final ResumePoint resume;
    private final CopyIndex index;
    private Optional<Bookmark> bookmark = Optional.empty();
    private boolean isVerified;
    private boolean isRefuted;

    QueueProgress(MirrorParts parts, QueueCopier.Pair pair, BookmarkStore store) {
        timer = parts.timer();
        history = new HistoryCheck(parts, pair.from());
        resume = new ResumePoint(parts, pair, history, store);
        index = pair.index();
    }

    /// Returns false if `resume` must run before copying continues.
    boolean isVerified() {
        return isVerified;
    }

    void markUnverified() {
        isVerified = false;
    }

    /// Returns how far the queue is mirrored, or empty if that is not yet determined or has failed verification.
    Optional<Bookmark> known() {
        return bookmark.filter(_ -> !isRefuted);
    }

    Bookmark bookmark() {
        return bookmark.orElseThrow();
    }

    void advance(Bookmark next) {
        bookmark = Optional.of(next);
    }

    /// Records originals that were found at the destination, so that later checks can detect their loss.
    /// `sinceNanos` is the time at which the lookup for them started.
    void addAnchors(List<QueueScan.Entry> originals, long sinceNanos) {
        advance(bookmark().with(bookmark().anchors().with(originals)));
        if (!originals.isEmpty()) history.backdate(sinceNanos);
    }

    CompletableFuture<Void> resume() {
        long sinceNanos = timer.nanos();
        history.expire();
        return holds().thenCompose(holds -> {
                    if (!holds) bookmark = Optional.empty();
                    return bookmark.map(resume::from).orElseGet(resume::find);
                })
                .thenAccept(found -> {
                    advance(found);
                    history.backdate(sinceNanos);
                    isVerified = true;
                    isRefuted = false;
                    history.forgetLoss();
                });
    }

    private CompletableFuture<Boolean> holds() {
        return bookmark.map(history::holds).orElse(completedFuture(true)).thenApply(this::recordCheck);
    }

    private boolean recordCheck(boolean holds) {
        if (holds) return true;
        isVerified = false;
        isRefuted = true;
        history.expire();
        index.clear();
        return false;
    }

    /// Fails unless both clusters still have the messages that prove how far the queue is mirrored.
    CompletableFuture<Void> confirm() {
        return holds().thenAccept(QueueProgress::require);
    }

    /// Fails if the source has lost this message, which was read and is not yet copied.
    CompletableFuture<Void> confirmRead(StoredMessage message) {
        return history.holdsAtSource(bookmark().after(message)).thenAccept(QueueProgress::require);
    }

    CompletableFuture<Void> confirmDestination() {
        return history.holdsAtDestination(bookmark())
                .thenApply(this::recordCheck)
                .thenAccept(QueueProgress::require);
    }

    /// Called after the destination has stored a batch at `offset`. Fails if the destination has lost earlier
    /// mirrored messages; the batch itself is verified by a later check. `sinceNanos` is the time at which the
    /// batch was sent.
    CompletableFuture<Void> confirmSent(long offset, long sinceNanos) {
        if (bookmark()
                .anchors()
                .lastCopy()
                .filter(last -> offset <= last.offset())
                .isPresent()) history.expire();
        return confirmDestination().thenRun(() -> history.backdate(sinceNanos));
    }

    CompletableFuture<Void> confirmWhileIdle() {
        return history.isDueWhileIdle() ? confirm() : Steps.done();
    }

    private static void require(boolean holds) {
        if (!holds)
            throw new SiteException(
                    SiteException.Kind.BUSY, "one of the sites no longer has messages that were copied");
    }
}
