// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The open views of the log's mappings, whose bytes a truncation would overwrite.
///
/// Owned by the log's lane; any thread may end a loan. No result depends on the order of the set.
final class LentViews {
    private final Set<Loan> open = ConcurrentHashMap.newKeySet();
    /// The bytes that a truncation waits for. They are not lent again, or new readers could prolong the wait for ever.
    private long recalledFrom;
    private long recalledUntil;

    /// Compared by identity, since several views may show the same bytes.
    private static final class Loan {
        final long end;

        Loan(long end) {
            this.end = end;
        }
    }

    boolean mayLend(long position) {
        return position < recalledFrom || position >= recalledUntil;
    }

    /// Notes a view that ends at `end`, until the result is run.
    Runnable add(long end) {
        var loan = new Loan(end);
        open.add(loan);
        return () -> open.remove(loan);
    }

    boolean reachAbove(long position) {
        return open.stream().anyMatch(loan -> loan.end > position);
    }

    /// See `Log.recallViews`.
    boolean recall(long position, long logEnd) {
        if (!reachAbove(position)) return true;
        recalledFrom = position;
        recalledUntil = logEnd;
        return false;
    }

    void truncated() {
        recalledUntil = 0;
    }

    /// All files were deleted. Their views keep their bytes, whatever new files hold at the same positions.
    void reset() {
        open.clear();
        truncated();
    }
}
