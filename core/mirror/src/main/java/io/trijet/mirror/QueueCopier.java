// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Tunable;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.message.StoredMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Copies one queue to another, in order: one send at a time, and the next only after its acknowledgement.
///
/// After any failure it discards what it has read and resumes its `QueueProgress`. It holds messages only during its
/// turn, so a thousand queues need no more memory than a few.
final class QueueCopier {
    private static final long FAILURE_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();
    /// The backoff after an empty pull, because a broker may respond to a long poll immediately.
    private static final long EMPTY_PULL_BACKOFF_NANOS = Duration.ofMillis(100).toNanos();
    private static final long COMMIT_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /// The maximum number of messages per send. The response lists an id of up to 57 bytes for each, in a header of
    /// at most 64 KiB.
    private static final Tunable MAX_AT_ONCE = new Tunable("QueueCopier.MAX_AT_ONCE", 1_024, 4);

    /// The resources that all copiers of a mirror share.
    record Shared(MirrorParts parts, ConcurrencyLimiter turns, Throttle throttle, BookmarkStore bookmarks) {}

    /// A source queue and the destination queue that it is copied to. All copiers with the same destination queue
    /// share one `index`.
    record Pair(MessageQueue from, MessageQueue to, CopyIndex index, CopyBackRule rule) {}

    private final MirrorParts parts;
    private final Shared shared;
    private final MessageQueue from;
    private final MessageQueue to;
    private final CopyIndex index;
    private final CopyBackRule rule;
    private final QueueProgress progress;
    private final Backlog backlog;
    private long seenEnd;
    /// The time at which the last pull from the source was started, or slightly earlier.
    private long askedNanos;
    private int maxAtOnce;
    private long copiedCount;
    private long copiedBytes;
    private long goneCount;
    private long goneTo;
    private long succeededMillis;
    private String lastError = "";
    private long committedOffset = -1;
    private long committedNanos;
    private boolean isStopped;

    QueueCopier(Shared shared, Pair pair) {
        this.shared = shared;
        from = pair.from;
        to = pair.to;
        index = pair.index;
        rule = pair.rule;
        parts = shared.parts;
        progress = new QueueProgress(parts, pair, shared.bookmarks);
        backlog = new Backlog(parts, from);
        committedNanos = parts.timer().nanos();
        maxAtOnce = parts.tuning().get(MAX_AT_ONCE);
    }

    /// Copies messages until `stop` is called.
    CompletableFuture<Void> run() {
        return Steps.repeatWhile(
                () -> !isStopped,
                () -> Steps.orElse(
                        step().thenCompose(_ -> parts.timer().nanos() - committedNanos > COMMIT_INTERVAL_NANOS
                                ? commit()
                                : Steps.done()),
                        this::failed));
    }

    void stop() {
        isStopped = true;
        index.clear();
    }

    private long nextOffset() {
        return progress.bookmark().nextOffset();
    }

    private CompletableFuture<Void> step() {
        if (!progress.isVerified()) return shared.turns.take(progress::resume).thenRun(() -> seenEnd = nextOffset());
        long nextOffset = nextOffset();
        askedNanos = parts.timer().nanos();
        if (nextOffset < seenEnd)
            return shared.turns.take(() -> parts.source().read(from, nextOffset).thenCompose(this::onPulled));
        // Long-poll only after a successful read, so that the status shows a start or a recovery without delay.
        var asked = succeededMillis > 0 && lastError.isEmpty()
                ? Steps.orElse(parts.source().await(from, nextOffset), this::readLater)
                : parts.source().read(from, nextOffset);
        return asked.thenCompose(pulled -> {
            if (pulled.messages().isEmpty()) return onPulled(pulled);
            seenEnd = pulled.nextOffset();
            return shared.turns.isFree() ? shared.turns.take(() -> onPulled(pulled)) : Steps.done();
        });
    }

    /// Retries a rejected long poll as a plain pull, after a backoff. A broker that has too many long polls waiting
    /// still serves plain pulls. If the rejection had another cause, the retry fails too.
    private CompletableFuture<SiteQueues.Pulled> readLater(SiteException failure) {
        if (failure.kind() != SiteException.Kind.REFUSED) throw failure;
        return parts.timer()
                .after(FAILURE_BACKOFF_NANOS)
                .thenCompose(_ -> parts.source().read(from, nextOffset()));
    }

    /// Records the failure and backs off, which gives a failed leader time to be replaced.
    private CompletableFuture<Void> failed(SiteException failure) {
        lastError = failure.reason();
        progress.markUnverified();
        return parts.timer().after(FAILURE_BACKOFF_NANOS);
    }

    private CompletableFuture<Void> onPulled(SiteQueues.Pulled pulled) {
        seenEnd = pulled.end();
        if (!pulled.messages().isEmpty())
            return gather(pulled).thenCompose(this::copy).thenRun(this::succeeded);
        long nextOffset = nextOffset();
        // A follower reports the queue's minimum offset, but does not respond that the offset has moved.
        if (pulled.begin() > nextOffset) {
            goneCount += Math.max(0, pulled.begin() - Math.max(nextOffset, goneTo));
            goneTo = pulled.begin();
        } else if (pulled.isMoved()) {
            throw new SiteException(
                    SiteException.Kind.BUSY, "offset " + nextOffset + " no longer exists at the source");
        }
        long next = Math.max(pulled.begin(), pulled.nextOffset());
        return (next > nextOffset ? progress.confirm() : progress.confirmWhileIdle()).thenCompose(_ -> {
            progress.advance(progress.bookmark().skippedTo(next));
            succeeded();
            return parts.timer().after(EMPTY_PULL_BACKOFF_NANOS);
        });
    }

    private void succeeded() {
        lastError = "";
        succeededMillis = parts.timer().wallMillis();
    }

    /// Reads further pages while the source has more messages and the batch has room.
    private CompletableFuture<List<StoredMessage>> gather(SiteQueues.Pulled first) {
        var read = new ArrayList<>(first.messages());
        long[] bytes = {bytes(read)};
        return Steps.repeatWhile(
                        () -> after(read) < seenEnd && bytes[0] < CopyBatch.MAX_BYTES && read.size() < maxAtOnce,
                        () -> readAfter(read.getLast()).thenAccept(pulled -> {
                            seenEnd = pulled.messages().isEmpty() ? after(read) : pulled.end();
                            read.addAll(pulled.messages());
                            bytes[0] += bytes(pulled.messages());
                        }))
                .thenApply(_ -> read);
    }

    /// Pulls the messages that follow the given one, and fails if the source has lost that message in the meantime.
    /// Later checks verify only the last message of a batch, so they would miss a data loss in its middle.
    private CompletableFuture<SiteQueues.Pulled> readAfter(StoredMessage last) {
        long sinceNanos = askedNanos;
        askedNanos = parts.timer().nanos();
        return parts.source().read(from, last.queueOffset() + 1).thenCompose(pulled -> {
            boolean mayHaveChanged = parts.timer().nanos() - sinceNanos >= MirrorParts.HISTORY_CHANGE.toNanos();
            return (mayHaveChanged ? progress.confirmRead(last) : Steps.done()).thenApply(_ -> pulled);
        });
    }

    private static long after(List<StoredMessage> messages) {
        return messages.getLast().queueOffset() + 1;
    }

    private static long bytes(List<StoredMessage> messages) {
        return messages.stream().mapToLong(StoredMessage::storedBytes).sum();
    }

    private CompletableFuture<Void> copy(List<StoredMessage> read) {
        var entries =
                read.stream().map(message -> QueueScan.Entry.of(from, message)).toList();
        long sinceNanos = parts.timer().nanos();
        return new CopySelection(parts, from.topic(), rule)
                .of(entries)
                .thenCompose(selected -> progress.confirm().thenCompose(_ -> {
                    selected.excluded().forEach(rule::skipped);
                    progress.addAnchors(selected.held(), sinceNanos);
                    return sendAll(read.stream()
                            .filter(message -> selected.wanted().containsKey(message.queueOffset()))
                            .toList());
                }))
                .thenRun(() -> progress.advance(progress.bookmark().after(read.getLast())));
    }

    private CompletableFuture<Void> sendAll(List<StoredMessage> wanted) {
        var left = new ArrayList<>(wanted);
        return Steps.repeatWhile(() -> !left.isEmpty(), () -> {
            var anchors = progress.bookmark().anchors().places();
            var batch = CopyBatch.of(
                    left.subList(0, Math.min(maxAtOnce, left.size())),
                    original -> Provenance.ofCopy(original, mark(original), anchors));
            left.subList(0, batch.parts().size()).clear();
            return shared.throttle
                    .take(batch.bytes())
                    .thenCompose(_ -> progress.confirmDestination())
                    .thenCompose(_ -> sendAndAdvance(batch));
        });
    }

    private CompletableFuture<Void> sendAndAdvance(CopyBatch batch) {
        long sinceNanos = parts.timer().nanos();
        return send(batch)
                .thenCompose(offset ->
                        progress.confirmSent(offset, sinceNanos).thenRun(() -> advance(batch.originals(), offset)));
    }

    private CopyMark mark(StoredMessage original) {
        return new CopyMark(parts.name(), from.brokerName(), from.queueId(), original.queueOffset());
    }

    /// Sends a batch. Halves the batch size after each failure, because the destination may accept only smaller
    /// requests.
    private CompletableFuture<Long> send(CopyBatch batch) {
        if (isStopped) throw new SiteException(SiteException.Kind.BUSY, "the queue is no longer copied");
        int count = batch.parts().size();
        return Steps.orElse(parts.destination().send(to, batch, parts.timer().wallMillis()), failure -> {
                    maxAtOnce = Math.max(1, count / 2);
                    throw failure;
                })
                .thenApply(offset -> {
                    maxAtOnce = Math.min(
                            parts.tuning().get(MAX_AT_ONCE), count == maxAtOnce ? count + 1 + count / 2 : maxAtOnce);
                    sent(batch);
                    return offset;
                });
    }

    private void sent(CopyBatch batch) {
        var originals = batch.originals();
        for (int i = 0; i < originals.size(); i++) {
            if (batch.parts().get(i).properties().contains(CopyProperties.LEFT_OUT))
                parts.notes()
                        .accept("warning: the largest properties were dropped from the copy of offset "
                                + originals.get(i).queueOffset() + " of " + MirrorParts.text(from)
                                + ": together with the mirror's own properties they exceed 32 KiB");
        }
        copiedCount += originals.size();
        copiedBytes += bytes(originals);
    }

    private void advance(List<StoredMessage> originals, long firstOffset) {
        if (!isStopped) for (int i = 0; i < originals.size(); i++) index.add(firstOffset + i, mark(originals.get(i)));
        long id = QueueScan.Entry.of(from, originals.getLast()).place().id();
        var copy = new MirroredPlace(to.brokerName(), to.queueId(), firstOffset + originals.size() - 1, id);
        var bookmark = progress.bookmark();
        progress.advance(
                bookmark.after(originals.getLast()).with(bookmark.anchors().after(copy)));
    }

    /// Fails if a site has lost messages that this copier relies on.
    CompletableFuture<Void> confirm() {
        return progress.confirm();
    }

    /// Commits the mirror's consumer offset at the source, where it shows the mirror's progress. A failure is
    /// ignored, because the progress can also be recovered from the messages at the destination.
    CompletableFuture<Void> commit() {
        long nextOffset = copiedTo();
        if (nextOffset < 0 || nextOffset == committedOffset) return Steps.done();
        committedNanos = parts.timer().nanos();
        return Steps.orElse(parts.source().commit(parts.source().reader(), from, nextOffset), _ -> completedFuture(-1L))
                .thenAccept(offset -> committedOffset = offset);
    }

    /// Commits the offset of the current bookmark, and returns that bookmark. Returns empty if the bookmark is
    /// unknown or the commit fails.
    CompletableFuture<Optional<Bookmark>> commitBookmark() {
        var current = bookmark();
        return commit().thenApply(_ -> current.filter(known -> known.nextOffset() == committedOffset));
    }

    CompletableFuture<QueueStatus> status() {
        return backlog.measure(this::copiedTo)
                .thenApply(lag -> new QueueStatus(
                        from.topic(),
                        from.brokerName(),
                        from.queueId(),
                        copiedCount,
                        copiedBytes,
                        lag.waiting(),
                        lag.behindMillis(),
                        succeededMillis,
                        goneCount,
                        lastError));
    }

    /// Returns true if the copier has reached the last known end of the source queue.
    boolean isIdle() {
        return progress.isVerified() && succeededMillis > 0 && nextOffset() >= seenEnd;
    }

    MessageQueue to() {
        return to;
    }

    /// Returns the first source offset that is not yet copied, or -1 while it is unknown.
    long copiedTo() {
        return bookmark().map(Bookmark::nextOffset).orElse(-1L);
    }

    Optional<Bookmark> bookmark() {
        return progress.known();
    }
}
