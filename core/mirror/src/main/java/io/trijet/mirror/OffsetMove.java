// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The result of a `ProgressSearch` in one destination queue, with what it relied on: the queue's `CopyIndex` as of
/// `clearCount`, and the messages from `begin` to `lastRead`. It is committed only if these are still valid.
record OffsetMove(
        MirroredTopic topic,
        MessageQueue target,
        long begin,
        long nextOffset,
        long clearCount,
        Optional<MirroredPlace> lastRead) {
    /// Commits the offset at the destination, unless the group has already reached it.
    CompletableFuture<Void> commit(MirrorParts parts, String group) {
        var queues = parts.destination();
        return queues.surelyCommitted(group, target).thenCompose(committed -> {
            if (nextOffset <= committed) return Steps.done();
            return confirmBegin(queues, committed)
                    .thenCompose(_ -> confirm(queues))
                    .thenCompose(_ -> queues.commit(group, target, nextOffset))
                    .thenCompose(_ -> queues.durablyCommitted(group, target))
                    .thenAccept(safe -> {
                        if (safe < nextOffset)
                            throw new SiteException(
                                    SiteException.Kind.BUSY,
                                    "the offset commit for " + MirrorParts.text(target)
                                            + " did not take effect; a reset may be pending there: see trijet group describe");
                    });
        });
    }

    /// Fails unless every message before offset `begin` is consumed or deleted. The search for the group's new
    /// offset skipped those messages, so committing its result would otherwise lose them.
    private CompletableFuture<Void> confirmBegin(SiteQueues destination, long committed) {
        if (begin <= Math.max(0, committed)) return Steps.done();
        return destination.extent(target).thenAccept(extent -> {
            if (extent.begin() < begin) throw SiteException.changed(target);
        });
    }

    private CompletableFuture<Void> confirm(SiteQueues destination) {
        var copiers = topic.copiers().values().stream()
                .filter(copier -> copier.to().equals(target))
                .toList();
        var read = Steps.all(lastRead.stream().toList(), new PlaceLookup(destination, topic.name())::find);
        return Steps.all(copiers, QueueCopier::confirm).thenAcceptBoth(read, (_, results) -> {
            if (results.contains(new PlaceLookup.Result.Missing())
                    || topic.index(target).clearCount() != clearCount) throw SiteException.changed(target);
        });
    }
}
