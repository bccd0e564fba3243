// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.MessageQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Keeps a recent `Bookmark` of each queue in the source's `SiteTable`, where it survives a restore of the destination.
///
/// Best effort: a bookmark carries its own evidence, so an old one is safe, and `ResumePoint` warns if it lacks one.
final class BookmarkStore {
    private static final String NAMESPACE_PREFIX = "TRIJET_MIRROR_BOOKMARKS_";
    private static final int QUEUES_PER_ENTRY = 32;
    /// The maximum number of key-value entries that one mirror stores: a tenth of the default `max-key-values`.
    private static final int MAX_ENTRIES = 1_000;

    private final SiteTable table;
    private final Map<String, String> entries = new HashMap<>();
    private final Set<String> unwritten = new TreeSet<>();
    private Optional<CompletableFuture<Boolean>> loading = Optional.empty();
    private boolean isForbidden;

    BookmarkStore(SiteCalls source, String mirror) {
        table = new SiteTable(source, NAMESPACE_PREFIX + mirror);
    }

    private static String key(MessageQueue queue) {
        return queue.topic() + "/" + queue.brokerName() + "/" + queue.queueId() / QUEUES_PER_ENTRY;
    }

    CompletableFuture<Optional<StoredBookmark>> find(MessageQueue queue) {
        return load().thenApply(_ -> StoredBookmark.find(queue.queueId(), entries.getOrDefault(key(queue), "")));
    }

    private CompletableFuture<Boolean> load() {
        if (loading.isEmpty() || loading.get().isCompletedExceptionally())
            loading = Optional.of(Steps.orIf(table.read(entries::put), SiteException.Kind.REFUSED, false));
        return loading.orElseThrow();
    }

    /// Stores the bookmarks that have changed. A failed write is retried by the next call.
    CompletableFuture<Void> save(SortedMap<MessageQueue, Optional<Bookmark>> bookmarks) {
        var written = load().thenCompose(_ -> {
            values(bookmarks).forEach((key, value) -> {
                boolean isKept = entries.containsKey(key) || entries.size() < MAX_ENTRIES;
                if (isKept && !value.equals(entries.put(key, value))) unwritten.add(key);
            });
            return Steps.all(isForbidden ? List.<String>of() : List.copyOf(unwritten), this::write);
        });
        return Steps.orElse(written.thenAccept(_ -> {}), _ -> Steps.done());
    }

    /// Encodes each queue's mirroring progress as key-value entries, with several queues per entry. Omits an entry
    /// if the progress of one of its queues is unknown, so as not to overwrite that queue's stored progress.
    private static Map<String, String> values(SortedMap<MessageQueue, Optional<Bookmark>> bookmarks) {
        var values = new TreeMap<String, String>();
        var pending = new TreeSet<String>();
        bookmarks.forEach((queue, bookmark) -> {
            var key = key(queue);
            if (bookmark.isEmpty()) {
                pending.add(key);
            } else if (bookmark.get().nextOffset() > 0) {
                var value = values.getOrDefault(key, "") + StoredBookmark.line(queue.queueId(), bookmark.get());
                if (value.length() <= SiteTable.MAX_VALUE_LENGTH) values.put(key, value);
            }
        });
        values.keySet().removeAll(pending);
        return values;
    }

    private CompletableFuture<Boolean> write(String key) {
        unwritten.remove(key);
        return Steps.orElse(table.write(key, entries.getOrDefault(key, "")), failure -> {
            unwritten.add(key);
            isForbidden |= failure.kind() == SiteException.Kind.FORBIDDEN;
            return completedFuture(false);
        });
    }
}
