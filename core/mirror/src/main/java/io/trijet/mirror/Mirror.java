// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.name.Names;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Continuously copies one cluster's topics to another. It is stateless: everything that a restart needs is stored in
/// the two clusters.
public final class Mirror {
    /// The maximum number of queues that buffer messages at the same time, about 1 MiB each.
    private static final Tunable QUEUES_AT_ONCE = new Tunable("Mirror.QUEUES_AT_ONCE", 64, 1);
    private static final int INTERVALS_BETWEEN_DISCOVERIES = 3;
    private static final int INTERVALS_BETWEEN_BOOKMARKS = 6;
    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    /// The settings of a mirror, which is identified by `name`. `topics` and `groups` are comma-separated names
    /// that may contain `*`. A `bytesPerSecond` of 0 means unlimited. `interval` is the time between status reports
    /// and between offset syncs.
    ///
    /// `copyBack` lists other mirrors whose messages may be copied if the destination lacks them. By default, these
    /// are the mirrors that run in the opposite direction.
    public record Options(
            String name,
            String topics,
            String groups,
            long bytesPerSecond,
            Duration interval,
            Optional<String> copyBack) {
        public Options(String name, String topics, String groups, long bytesPerSecond, Duration interval) {
            this(name, topics, groups, bytesPerSecond, interval, Optional.empty());
        }

        public Options {
            if (!name.matches(CopyMark.MIRROR_NAME))
                throw new IllegalArgumentException(
                        "a mirror name must consist of 1 to 64 letters, digits, - and _, was '" + name + "'");
            if (bytesPerSecond < 0)
                throw new IllegalArgumentException("the limit must not be negative, was " + bytesPerSecond);
            if (interval.toNanos() < POLL_NANOS)
                throw new IllegalArgumentException(
                        "the interval must be at least 200ms, was " + interval.toMillis() + "ms");
        }
    }

    /// Receives status reports and notices.
    public interface Listener {
        /// Receives a notice or warning for the operator.
        void note(String text);

        /// Receives the status of every source queue. Unless a queue's backlog is unknown, its status accounts
        /// for every message that the source acknowledged before `askedNanos`.
        void report(long askedNanos, List<QueueStatus> queues);
    }

    private final Options options;
    private final MirrorTimer timer;
    private final Listener listener;
    private final TopicPairing pairing;
    private final ProgressCopier progress;
    private final BookmarkStore bookmarks;
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final long startedMillis;
    private final ConcurrencyLimiter turns;
    /// Ensures that only one round of topic discovery runs at a time. `translating` does the same for offset
    /// translation.
    private final ConcurrencyLimiter discovering = new ConcurrencyLimiter(1);
    private final ConcurrencyLimiter translating = new ConcurrencyLimiter(1);

    public Mirror(
            Options options,
            MirrorSite source,
            MirrorSite destination,
            MirrorTimer timer,
            Listener listener,
            Tuning tuning) {
        this.options = options;
        this.timer = timer;
        this.listener = listener;
        startedMillis = timer.wallMillis();
        var group = Names.MIRROR_GROUP_PREFIX + options.name;
        var sourceCalls = new SiteCalls(OffsetQueryRetries.around(source, timer));
        var destinationCalls = new SiteCalls(OffsetQueryRetries.around(destination, timer));
        var parts = new MirrorParts(
                options.name,
                new SiteQueues(sourceCalls, group, new SharedPages(tuning), timer, tuning),
                new SiteQueues(destinationCalls, group + "-target", new SharedPages(tuning), timer, tuning),
                timer,
                new MirrorNotes(listener::note),
                tuning);
        turns = new ConcurrencyLimiter(tuning.get(QUEUES_AT_ONCE));
        bookmarks = new BookmarkStore(sourceCalls, options.name);
        var shared = new QueueCopier.Shared(parts, turns, new Throttle(options.bytesPerSecond, timer), bookmarks);
        pairing = new TopicPairing(
                shared,
                NamePattern.of(options.topics),
                options.copyBack.map(NamePattern::of),
                copier -> supervise(copier.run()));
        progress = new ProgressCopier(parts, NamePattern.of(options.groups));
    }

    /// Runs the mirror indefinitely. The result fails with a `SiteException` if the mirror cannot start, or with
    /// any unexpected exception.
    public CompletableFuture<Void> run() {
        supervise(start());
        return end;
    }

    /// Runs the mirror until all messages are copied and the groups' offsets are committed at the destination.
    /// Fails with a `SiteException` if offsets cannot be copied, because no later round would retry.
    public CompletableFuture<Void> runOnce() {
        supervise(start().thenCompose(_ -> Steps.until(this::caughtUp))
                .thenCompose(this::finish)
                .whenComplete((_, _) -> reportSkipped(true))
                .thenCompose(_ -> saveBookmarks())
                .thenRun(() -> end.complete(null)));
        return end;
    }

    /// Copies the groups' offsets a last time. Fails if a site has lost messages since the copiers caught up.
    private CompletableFuture<Void> finish(long changes) {
        return Steps.withRetries(timer, () -> copyProgress(true))
                .thenCompose(_ ->
                        Steps.withRetries(timer, () -> Steps.all(copiers(), copier -> turns.take(copier::confirm))))
                .thenRun(() -> {
                    if (changeCount() != changes)
                        throw new SiteException(
                                SiteException.Kind.BUSY, "the queues of a site changed while the mirror ran");
                });
    }

    private long changeCount() {
        return pairing.topics().stream().mapToLong(MirroredTopic::changeCount).sum();
    }

    private void supervise(CompletableFuture<?> work) {
        var _ = work.exceptionally(failure -> {
            end.completeExceptionally(failure);
            return null;
        });
    }

    private CompletableFuture<Void> start() {
        var _ = end.whenComplete((_, _) -> copiers().forEach(QueueCopier::stop));
        return Steps.withRetries(timer, this::discover).thenRun(() -> {
            if (pairing.topics().isEmpty()) listener.note("no topic at the source matches yet: " + options.topics);
            long interval = options.interval.toNanos();
            every(INTERVALS_BETWEEN_DISCOVERIES * interval, this::discover);
            every(interval, () -> copyProgress(false));
            every(interval, () -> Steps.all(copiers(), QueueCopier::commit).thenAccept(_ -> {}));
            every(interval, this::report);
            every(INTERVALS_BETWEEN_BOOKMARKS * interval, this::saveBookmarks);
        });
    }

    /// Runs `work` periodically. A failed request is reported and retried in the next period, while copying
    /// continues.
    private void every(long nanos, Supplier<CompletableFuture<Void>> work) {
        supervise(Steps.repeatWhile(
                () -> !end.isDone(),
                () -> timer.after(nanos)
                        .thenCompose(_ -> end.isDone()
                                ? Steps.done()
                                : Steps.orElse(work.get(), failure -> {
                                    listener.note("trijet: " + failure.reason());
                                    return Steps.done();
                                }))));
    }

    private CompletableFuture<Void> discover() {
        return discovering.take(pairing::discover);
    }

    private CompletableFuture<Void> copyProgress(boolean isLast) {
        return translating.take(() -> progress.copy(pairing.topics(), isLast));
    }

    /// Commits each copier's offset, and then stores its bookmark (a verifiable record of its progress). The order
    /// matters after a data loss: until the rewound offset is committed, only the old bookmark shows that the
    /// previous offset is invalid.
    private CompletableFuture<Void> saveBookmarks() {
        var all = new TreeMap<MessageQueue, Optional<Bookmark>>();
        var byQueue = pairing.topics().stream()
                .flatMap(topic -> topic.copiers().entrySet().stream())
                .map(Map.Entry::copyOf)
                .toList();
        return Steps.all(
                        byQueue,
                        entry -> entry.getValue()
                                .commitBookmark()
                                .thenAccept(bookmark -> all.put(entry.getKey(), bookmark)))
                .thenCompose(_ -> bookmarks.save(all));
    }

    private List<QueueCopier> copiers() {
        return pairing.topics().stream()
                .flatMap(topic -> topic.copiers().values().stream())
                .toList();
    }

    /// Checks whether all queues are fully copied, including newly added ones. Returns empty if not; otherwise
    /// returns the current `changeCount`, with which the caller can detect a later data loss.
    private CompletableFuture<Optional<Long>> caughtUp() {
        return timer.after(POLL_NANOS).thenCompose(_ -> {
            if (!copiers().stream().allMatch(QueueCopier::isIdle)) return completedFuture(Optional.empty());
            long changes = changeCount();
            return Steps.withRetries(timer, this::discover)
                    .thenCompose(_ -> {
                        var unpaired = pairing.topics().stream()
                                .flatMap(topic -> topic.unpaired().stream())
                                .findFirst();
                        if (unpaired.isPresent())
                            throw new SiteException(
                                    SiteException.Kind.REFUSED,
                                    "the destination has no queue for " + MirrorParts.text(unpaired.get()));
                        return measure();
                    })
                    .thenApply(report -> {
                        if (report.queues.stream().anyMatch(queue -> queue.waiting() != 0) || changes != changeCount())
                            return Optional.empty();
                        listener.report(report.askedNanos, report.queues);
                        return Optional.of(changes);
                    });
        });
    }

    private record Report(long askedNanos, List<QueueStatus> queues) {}

    private void reportSkipped(boolean isLast) {
        for (var topic : pairing.topics()) topic.rule().report(isLast);
    }

    private CompletableFuture<Void> report() {
        reportSkipped(false);
        return measure().thenAccept(report -> listener.report(report.askedNanos, report.queues));
    }

    private CompletableFuture<Report> measure() {
        long askedNanos = timer.nanos();
        var unpaired = pairing.topics().stream()
                .flatMap(topic -> topic.unpaired().stream())
                .map(queue -> new QueueStatus(
                        queue.topic(),
                        queue.brokerName(),
                        queue.queueId(),
                        0,
                        0,
                        -1,
                        timer.wallMillis() - startedMillis,
                        0,
                        0,
                        "the destination has no queue for it yet"))
                .toList();
        return Steps.all(copiers(), QueueCopier::status)
                .thenApply(paired -> new Report(
                        askedNanos,
                        Stream.concat(paired.stream(), unpaired.stream()).toList()));
    }
}
