// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Finds where mirroring of one queue resumes, at startup and after every failure.
///
/// It trusts an offset only with the evidence of a `Bookmark`. A lost response, a site that has lost data and a second
/// destination therefore cause duplicates at worst, never a gap. Two exceptions come with a warning: copies that
/// seem to have expired, or were deleted with their topic, are not made again; and without a stored bookmark, only the
/// end of a long run of skipped copies is checked.
final class ResumePoint {
    /// The number of messages at the end of a queue that are searched for this mirror's latest copies. Other
    /// producers may have written to the queue after them.
    private static final long LOOKBACK_MESSAGES = 2_000;
    /// The maximum distance, in messages, between a stored bookmark and the committed offset. An older bookmark is
    /// ignored, because all messages in between would have to be read. Bookmarks are normally under a minute old.
    private static final long BOOKMARK_WITHIN = 1_000_000;
    /// The number of messages that a backward scan of the source queue reads in its first step. They fit in one
    /// pull.
    private static final long ORIGINAL_WITHIN = 32;

    private final MirrorParts parts;
    private final QueueCopier.Pair pair;
    private final MessageQueue from;
    private final MessageQueue to;
    private final HistoryCheck history;
    private final BookmarkStore store;
    private boolean isFirstSearch = true;

    ResumePoint(MirrorParts parts, QueueCopier.Pair pair, HistoryCheck history, BookmarkStore store) {
        this.store = store;
        this.parts = parts;
        this.pair = pair;
        this.history = history;
        from = pair.from();
        to = pair.to();
    }

    /// Returns where to resume, starting from a verified bookmark. The result is further ahead if the destination
    /// has stored later messages whose acknowledgements were lost.
    CompletableFuture<Bookmark> from(Bookmark known) {
        long begin = known.anchors().lastCopy().map(copy -> copy.offset() + 1).orElse(0L);
        return parts.destination()
                .extent(to)
                .thenCompose(target -> lastCopies(Math.max(begin, target.begin()), target.end(), known.nextOffset()))
                .thenCompose(this::afterNewestThatFits)
                .thenApply(later -> later.orElse(known));
    }

    CompletableFuture<Bookmark> find() {
        return parts.destination()
                .extent(to)
                .thenCompose(target -> lastCopies(target.begin(), target.end(), 0)
                        .thenCompose(copies -> parts.source()
                                .extent(from)
                                .thenCompose(source -> search(copies, source, target)
                                        .thenCompose(found -> found.map(CompletableFuture::completedFuture)
                                                .orElseGet(() -> beginning(source)))
                                        .thenApply(found -> {
                                            isFirstSearch = false;
                                            return found;
                                        }))));
    }

    /// Returns the starting point for copying the whole queue. This is the queue's minimum offset, or the mirror's
    /// committed offset if that is lower. In the latter case, the copier reports the deleted messages in between as
    /// missed.
    private CompletableFuture<Bookmark> beginning(SiteQueues.Extent source) {
        if (source.begin() == 0) return completedFuture(Bookmark.at(0));
        return parts.source()
                .committed(parts.source().reader(), from)
                .thenApply(
                        committed -> Bookmark.at(committed < 0 ? source.begin() : Math.min(committed, source.begin())));
    }

    private CompletableFuture<Optional<Bookmark>> search(
            List<QueueScan.Entry> copies, SiteQueues.Extent source, SiteQueues.Extent target) {
        if (copies.isEmpty())
            return target.begin() == 0 && target.end() <= LOOKBACK_MESSAGES
                    ? completedFuture(Optional.empty())
                    : byCommitted(source, target);
        return afterNewestThatFits(copies).thenApply(found -> {
            if (found.isEmpty())
                parts.notes()
                        .accept(
                                "the messages in " + MirrorParts.text(from)
                                        + " at the source differ from those copied earlier: copying the queue from its beginning");
            return found;
        });
    }

    /// Returns the messages that this mirror wrote near the end of the destination queue, sorted by their source
    /// store time, newest first. Sorting is needed because a send that timed out may be stored after later sends.
    private CompletableFuture<List<QueueScan.Entry>> lastCopies(long begin, long end, long minOriginalOffset) {
        var byAge = Comparator.comparingLong(Provenance::originalMillis)
                .thenComparingLong(copy -> copy.mark().offset());
        return parts.destination()
                .scan(to)
                .all(Math.max(begin, end - LOOKBACK_MESSAGES), end)
                .thenApply(entries -> entries.stream()
                        .filter(entry ->
                                isOwn(entry) && provenance(entry).mark().offset() >= minOriginalOffset)
                        .sorted(Comparator.comparing(ResumePoint::provenance, byAge))
                        .toList()
                        .reversed());
    }

    private boolean isOwn(QueueScan.Entry entry) {
        return entry.mark().filter(mark -> mark.isFrom(parts.name(), from)).isPresent();
    }

    private static Provenance provenance(QueueScan.Entry copy) {
        return copy.provenance().orElseThrow();
    }

    private CompletableFuture<Optional<Bookmark>> afterNewestThatFits(List<QueueScan.Entry> copies) {
        return narrow(copies, 0, copies.size(), Optional.empty());
    }

    /// Finds a recent mirrored message after which copying can safely resume. `copies` is sorted newest first, and
    /// the indexes from `low` up to `high` are probed by exponential search. Returns `best`, the result so far, if
    /// no probed message passes the data-loss check.
    private CompletableFuture<Optional<Bookmark>> narrow(
            List<QueueScan.Entry> copies, int low, int high, Optional<Bookmark> best) {
        if (low == high) return completedFuture(best);
        int index = Math.min(2 * low, (low + high) >>> 1);
        return history.after(copies.get(index))
                .thenCompose(found ->
                        found.isPresent() ? narrow(copies, low, index, found) : narrow(copies, index + 1, high, best));
    }

    /// Finds the resume point from the mirror's committed offset at the source. The destination may have been
    /// restored or replaced since that commit, so this first checks that it still has the last message copied
    /// before the offset.
    private CompletableFuture<Optional<Bookmark>> byCommitted(SiteQueues.Extent source, SiteQueues.Extent target) {
        return parts.source().committed(parts.source().reader(), from).thenCompose(committed -> {
            if (committed <= source.begin() || committed > source.end()) return completedFuture(Optional.empty());
            return store.find(from)
                    .thenCompose(stored -> stored.map(history::verify).orElse(completedFuture(Optional.empty())))
                    .thenApply(verified -> verified.filter(known -> committed - known.nextOffset() <= BOOKMARK_WITHIN))
                    .thenCompose(known -> walkBack(committed, known, source, target));
        });
    }

    /// Checks that the messages before the committed offset have reached the destination, by scanning the source
    /// backwards, and returns the resume point. Messages before the verified bookmark, `known`, need no check.
    /// Fails if the source loses data during the scan.
    private CompletableFuture<Optional<Bookmark>> walkBack(
            long committed, Optional<Bookmark> known, SiteQueues.Extent source, SiteQueues.Extent target) {
        long begin = Math.min(
                committed - LOOKBACK_MESSAGES, known.map(Bookmark::nextOffset).orElse(committed));
        var walk = new WalkBack(Math.max(source.begin(), begin), committed);
        var base = known.filter(_ -> begin > source.begin()).orElse(Bookmark.at(source.begin()));
        var walked = Steps.repeatWhile(walk::hasNext, walk::step);
        return walked.thenCompose(_ -> history.holdsAtSource(base)).thenCompose(holds -> {
            if (!holds) throw SiteException.changed(from);
            var found = walk.bookmark;
            if (walk.wanted.isPresent()) return byCopyOf(walk.wanted.get(), found, target);
            if (begin <= source.begin()) return completedFuture(Optional.of(found));
            if (known.isEmpty()) return completedFuture(Optional.of(found).filter(_ -> acceptsUnchecked()));
            var earlier = known.get().anchors().originals().values();
            return completedFuture(Optional.of(found.with(found.anchors().with(earlier))));
        });
    }

    /// Returns whether to assume that messages older than the scanned range have been copied, and warns if so.
    /// Without this assumption, a queue filled only by another mirror would be scanned in full at every start.
    /// Returns false if data loss was detected.
    private boolean acceptsUnchecked() {
        if (history.hasSeenLoss()) return false;
        parts.notes()
                .once("warning: older messages of topic " + from.topic() + " are assumed to be copied: the source has"
                        + " no recent bookmark of this mirror (storing one needs Get and Update on that cluster)."
                        + " If the destination has lost messages, run a mirror with a new --name");
        return true;
    }

    /// A backward scan of the source queue for the newest message that this mirror is responsible for copying. It
    /// skips messages that came from the destination, and records their originals so that later checks can detect
    /// their loss.
    private final class WalkBack {
        private final long begin;
        private long end;
        private Bookmark bookmark;
        private Optional<QueueScan.Entry> wanted = Optional.empty();

        WalkBack(long begin, long end) {
            this.begin = begin;
            this.end = end;
            bookmark = Bookmark.at(end);
        }

        boolean hasNext() {
            return wanted.isEmpty() && end > begin;
        }

        CompletableFuture<Void> step() {
            long first =
                    Math.max(begin, end - Math.clamp(bookmark.nextOffset() - end, ORIGINAL_WITHIN, LOOKBACK_MESSAGES));
            return parts.source()
                    .scan(from)
                    .all(first, end)
                    .thenCompose(entries -> {
                        if (!entries.isEmpty() && end == bookmark.nextOffset())
                            bookmark = new Bookmark(end, entries.getLast().storedMillis(), Anchors.NONE);
                        return new CopySelection(parts, from.topic(), pair.rule()).of(entries);
                    })
                    .thenAccept(selected -> {
                        bookmark = bookmark.with(bookmark.anchors().with(selected.held()));
                        wanted = selected.wanted().reversed().values().stream().findFirst();
                        end = first;
                    });
        }
    }

    /// Finds the resume point by searching the destination for the copy of `original`. If there is none, resumes
    /// after the last message that this mirror wrote there, which may avoid copying the whole queue again.
    private CompletableFuture<Optional<Bookmark>> byCopyOf(
            QueueScan.Entry original, Bookmark committed, SiteQueues.Extent target) {
        var last = new ArrayDeque<QueueScan.Entry>();
        Predicate<QueueScan.Entry> isCopy = entry -> {
            if (!isOwn(entry)) return false;
            last.clear();
            last.add(entry);
            return provenance(entry).original().equals(original.place());
        };
        return parts.destination()
                .offsetAt(to, original.storedMillis() - MirrorParts.MAX_CLOCK_SKEW_MILLIS)
                .thenCompose(begin -> parts.destination()
                        .scan(to)
                        .first(begin, target.end(), isCopy)
                        .thenCompose(copy -> {
                            if (last.isEmpty())
                                return completedFuture(Optional.of(committed)
                                        .filter(_ -> target.begin() > 0
                                                && begin <= target.begin()
                                                && acceptsExpiry(original)));
                            var held = committed.anchors().originals().values();
                            return history.after(last.element())
                                    .thenApply(found -> found.map(after -> copy.isEmpty()
                                            ? after
                                            : committed.with(after.anchors().with(held))));
                        }));
    }

    /// Returns whether to assume that a message missing at the destination has expired there, and warns if so.
    /// Without this assumption, a destination with shorter retention would receive the same messages forever.
    ///
    /// Returns false if data loss was detected. The first search also suspects data loss if the message originally
    /// came from the destination. Later searches do not, or they would copy the queue again every time.
    private boolean acceptsExpiry(QueueScan.Entry original) {
        if (history.hasSeenLoss() || (isFirstSearch && original.provenance().isPresent())) return false;
        parts.notes()
                .once("warning: old messages of topic " + from.topic()
                        + " are not copied again: their copies seem to have"
                        + " expired or been deleted at the destination. If it has lost them,"
                        + " run a mirror with a new --name");
        return true;
    }
}
