// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.StoredSettings;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Publishes the first shard's topics and subscription groups to the other shards of this node.
///
/// `published` and the methods marked thread-safe may be called from any thread; everything else is owned by the first
/// shard's lane. Only committed state is published, and never an older one than before, unless the log itself was
/// truncated below it. So a shard that acts on the catalog, for example by storing a message in a topic, acts on
/// durable state.
public final class SharedCatalog implements StoredSettings.Source {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Catalog published = Catalog.EMPTY;
    private volatile boolean known;
    private volatile boolean current;
    private volatile boolean confirmed;
    private volatile boolean isNeededCurrent;
    private long position;
    private volatile long publishedEnd;
    private long requiredEnd = Long.MAX_VALUE;
    private int staleCount;
    private boolean isInvalidated;

    /// Returns the latest published catalog, which is committed. Thread-safe.
    public Catalog published() {
        return published;
    }

    @Override
    public SettingsTable settings() {
        return published.settings();
    }

    /// Returns whether the catalog has been loaded since startup, up to the high watermark known to this node.
    /// Until then, a topic that is missing here may still exist. Thread-safe.
    public boolean isKnown() {
        return known;
    }

    /// Returns whether all changes below the log position `end` are published. Thread-safe.
    public boolean hasReached(long end) {
        return publishedEnd >= end;
    }

    /// Returns whether any record has been applied; false on a new disk until the first records arrive.
    /// Thread-safe.
    public boolean hasAnyRecord() {
        return publishedEnd > 0;
    }

    /// Returns whether the published catalog includes every change that the cluster had committed when this node
    /// started or was last isolated. Thread-safe.
    public boolean isCurrent() {
        return current;
    }

    /// Returns whether the catalog is current, and has also been verified since this node last lost the first shard's
    /// leader. Thread-safe.
    public boolean isConfirmed() {
        return confirmed;
    }

    /// Returns whether the catalog is known to be up to date. Unlike `isConfirmed`, this also makes the node verify
    /// that with the leader from now on; see `ReadIndex`. Thread-safe.
    public boolean isSurelyCurrent() {
        isNeededCurrent = true;
        return confirmed;
    }

    /// Returns whether any caller has required a current catalog through `isSurelyCurrent`.
    public boolean isNeededCurrent() {
        return isNeededCurrent;
    }

    /// Marks the catalog as possibly stale, because the node was isolated and may have missed changes.
    public void markStale() {
        staleCount++;
        markUnconfirmed();
        current = false;
    }

    /// Suspends deletions until the next read index, because the catalog may change beyond a partition. Unlike
    /// `markStale`, this lets the node keep serving the users that it knows.
    public void markUnconfirmed() {
        requiredEnd = Long.MAX_VALUE;
        confirmed = false;
    }

    /// Returns how many times the catalog has been marked as possibly stale.
    public int staleCount() {
        return staleCount;
    }

    /// Sets the read index: the catalog counts as up to date once it reflects the log up to `end`. The caller
    /// passes the `staleCount` from when it requested the read index. If the count has changed since, the read
    /// index is outdated and is ignored.
    public void require(long end, int asOfStaleCount) {
        if (asOfStaleCount != staleCount) return;
        requiredEnd = Math.min(requiredEnd, end);
        updateCurrent();
    }

    private void updateCurrent() {
        if (confirmed || publishedEnd < requiredEnd) return;
        current = true;
        confirmed = true;
        report();
    }

    /// Registers a listener that is called on the first shard's lane when a new catalog is published, or `isKnown`
    /// or `isConfirmed` becomes true. Thread-safe.
    @Override
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /// Publishes the committed catalog as of `safePosition`. `isWhole` is true once this node has finished loading
    /// the catalog after startup.
    public void publish(Catalog catalog, long safePosition, boolean isWhole) {
        boolean hasChanged = isInvalidated || !published.hasStartsAndVersionsOf(catalog);
        if (safePosition >= position && hasChanged) {
            isInvalidated = false;
            position = safePosition;
            published = catalog;
            report();
        }
        if (safePosition >= position) publishedEnd = Math.max(publishedEnd, safePosition);
        if (isWhole && !known) {
            known = true;
            report();
        }
        updateCurrent();
    }

    /// Called when the first shard's log is truncated, after which it may no longer match the published catalog.
    public void truncated(long truncatedAt) {
        isInvalidated = true;
        position = Math.min(position, truncatedAt);
        publishedEnd = Math.min(publishedEnd, truncatedAt);
    }

    private void report() {
        listeners.forEach(Runnable::run);
    }
}
