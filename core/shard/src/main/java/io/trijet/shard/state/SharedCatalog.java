// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.StoredSettings;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Publishes the first shard's topics and subscription groups to the other shards of this node.
///
/// `shown` may be called from any thread; everything else is owned by the first shard's lane. Only safe state is
/// published, and never an older one than before, unless the log itself was truncated below it. So a shard that acts on
/// the catalog, for example by storing a message in a topic, acts on durable state.
public final class SharedCatalog implements StoredSettings.Source {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Catalog shown = Catalog.EMPTY;
    private volatile boolean known;
    private volatile boolean current;
    private volatile boolean isNeededCurrent;
    private long position;
    private volatile long shownEnd;
    private long requiredEnd = Long.MAX_VALUE;
    private int lapses;
    private boolean isVoid;

    /// What is safe. Any thread.
    public Catalog shown() {
        return shown;
    }

    @Override
    public SettingsTable settings() {
        return shown.settings();
    }

    /// False until all that was safe when this process began is shown: before, a topic that is missing here may
    /// exist. Any thread.
    public boolean isKnown() {
        return known;
    }

    /// False on a new disk until the first records have arrived. Any thread.
    public boolean showsAnyRecord() {
        return shownEnd > 0;
    }

    /// False until all is shown that was safe in the cluster when this node began, or was last cut off. Any thread.
    public boolean isCurrent() {
        return current;
    }

    /// The same for who acts on it only if it is current. Any thread. From the first time on the node finds out
    /// whether it is (`ReadIndex`).
    public boolean isSurelyCurrent() {
        isNeededCurrent = true;
        return current;
    }

    /// Whether somebody acts on it only if it is current.
    public boolean isNeededCurrent() {
        return isNeededCurrent;
    }

    /// The node was cut off: it may have missed something.
    public void lapse() {
        lapses++;
        requiredEnd = Long.MAX_VALUE;
        current = false;
    }

    /// How often it was cut off.
    public int lapses() {
        return lapses;
    }

    /// It is current once all below `end` is shown, if that was found out after the last of `asOfLapses`.
    public void require(long end, int asOfLapses) {
        if (asOfLapses != lapses) return;
        requiredEnd = Math.min(requiredEnd, end);
        judge();
    }

    private void judge() {
        if (current || shownEnd < requiredEnd) return;
        current = true;
        report();
    }

    /// Registers a listener that is called on the first shard's lane when another catalog is published, or the
    /// catalog becomes known or current. Thread-safe.
    @Override
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /// Shows the catalog as of `safePosition`, all of it safe. `isWhole` if it has all that was safe when this
    /// process began.
    public void show(Catalog catalog, long safePosition, boolean isWhole) {
        boolean isNews = isVoid || !shown.hasVersionsOf(catalog);
        if (safePosition >= position && isNews) {
            isVoid = false;
            position = safePosition;
            shown = catalog;
            report();
        }
        if (safePosition >= position) shownEnd = Math.max(shownEnd, safePosition);
        if (isWhole && !known) {
            known = true;
            report();
        }
        judge();
    }

    /// The first shard's log was cut: what it says may be other than what is shown.
    public void cut(long cutAt) {
        isVoid = true;
        position = Math.min(position, cutAt);
        shownEnd = Math.min(shownEnd, cutAt);
    }

    private void report() {
        listeners.forEach(Runnable::run);
    }
}
