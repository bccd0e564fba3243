// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import io.trijet.shard.state.Catalog;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A list of topics or consumer groups that a client reads page by page.
///
/// The list is built for the first page and cached until the last one, or until the catalog changes: building it for
/// each page would be quadratic in the number of topics. Owned by one lane.
public final class PagedList<T> {
    /// One page of entries. `total` is the number of entries on all pages.
    public record Page<T>(List<T> entries, int total) {}

    /// The scope and catalog from which the cached list was built.
    private record Origin(Object scope, Catalog catalog) {
        boolean isSame(Object otherScope, Catalog now) {
            return scope.equals(otherScope) && now.hasVersionsOf(catalog);
        }
    }

    private @Nullable Origin origin;
    private List<T> all = List.of();

    /// Returns up to `size` entries starting at index `first`, or all remaining ones if `size` is empty. The full
    /// list is cached between pages. It is fetched from `list` for the first page, and again if the scope or the
    /// catalog has changed.
    public Page<T> page(Object scope, Catalog now, Supplier<Collection<T>> list, int first, OptionalInt size) {
        if (first <= 0 || origin == null || !origin.isSame(scope, now)) all = List.copyOf(list.get());
        int total = all.size();
        int from = Math.clamp(first, 0, total);
        int to = (int) Math.min(total, (long) from + Math.max(0, size.orElse(total)));
        var page = new Page<>(all.subList(from, to), total);
        boolean isLast = to == total;
        origin = isLast ? null : new Origin(scope, now);
        if (isLast) all = List.of();
        return page;
    }
}
