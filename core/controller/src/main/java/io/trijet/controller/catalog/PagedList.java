// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Scope;
import io.trijet.shard.state.Catalog;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A list of topics or consumer groups that a client reads page by page.
///
/// The list is built for the first page and cached until the last one, or until the catalog changes: building it for
/// each page would be quadratic in the number of topics. It is charged to the memory budget meanwhile, and dropped if
/// its client stops reading. Owned by one lane.
public final class PagedList<T> {
    /// The time after a page for which the list stays cached.
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// The heap size of a reference. The entries themselves belong to the catalog.
    private static final long ENTRY_BYTES = 8;

    /// One page of entries. `total` is the number of entries on all pages.
    public record Page<T>(List<T> entries, int total) {}

    /// The scope and catalog from which the cached list was built.
    private record Origin(Object scope, Catalog catalog) {
        boolean isSame(Object otherScope, Catalog now) {
            return scope.equals(otherScope) && now.hasVersionsOf(catalog);
        }
    }

    private final Scope lane;
    private final Clock clock;
    private final MemoryAccount memory;
    private @Nullable Origin origin;
    private List<T> cached = List.of();
    private Lane.Timer expiry = () -> {};

    public PagedList(Scope lane, Clock clock, MemoryBudget budget) {
        this.lane = lane;
        this.clock = clock;
        memory = budget.open(MemoryHolder.LISTS);
        lane.whenClosed(this::drop);
    }

    /// Returns up to `size` entries starting at index `first`, or all remaining ones if `size` is empty. The full
    /// list is cached between pages. It is fetched from `list` for the first page, and again if the scope or the
    /// catalog has changed.
    public Page<T> page(Object scope, Catalog now, Supplier<Collection<T>> list, int first, OptionalInt size) {
        boolean isCached = first > 0 && origin != null && origin.isSame(scope, now);
        List<T> all = isCached ? cached : List.copyOf(list.get());
        int total = all.size();
        int from = Math.clamp(first, 0, total);
        int to = (int) Math.min(total, (long) from + Math.max(0, size.orElse(total)));
        drop();
        if (to < total) keep(all, new Origin(scope, now));
        return new Page<>(all.subList(from, to), total);
    }

    private void keep(List<T> all, Origin builtFrom) {
        cached = all;
        origin = builtFrom;
        memory.reserve(ENTRY_BYTES * all.size());
        expiry = lane.at(clock.nanos() + IDLE_NANOS, this::drop);
    }

    private void drop() {
        expiry.cancel();
        memory.release(ENTRY_BYTES * cached.size());
        cached = List.of();
        origin = null;
    }
}
