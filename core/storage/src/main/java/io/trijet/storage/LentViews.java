// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The open views of the log's mappings, whose bytes a truncation would overwrite.
///
/// Owned by the log's lane; any thread may end a loan. No result depends on the order of the set.
final class LentViews {
    private final Set<Loan> open = ConcurrentHashMap.newKeySet();
    /// The start of the log range that is about to be truncated. No new views of that range are handed out, or
    /// readers could delay the truncation forever.
    private long recalledFrom;
    private long recalledUntil;

    /// One open view. Loans are compared by identity, because several views may cover the same bytes.
    private static final class Loan {
        final long end;

        Loan(long end) {
            this.end = end;
        }
    }

    boolean mayLend(long position) {
        return position < recalledFrom || position >= recalledUntil;
    }

    /// Registers a view that ends at `end`, and returns the action that unregisters it.
    Runnable add(long end) {
        var loan = new Loan(end);
        open.add(loan);
        return () -> open.remove(loan);
    }

    boolean reachAbove(long position) {
        return open.stream().anyMatch(loan -> loan.end > position);
    }

    /// Returns true if no open view extends above `position`. Otherwise blocks new views of that range; see
    /// `Log.recallViews`.
    boolean recall(long position, long logEnd) {
        if (!reachAbove(position)) return true;
        recalledFrom = position;
        recalledUntil = logEnd;
        return false;
    }

    void truncated() {
        recalledUntil = 0;
    }

    /// Forgets all views after the log's files were deleted. Views of deleted files are unaffected by new files at
    /// the same positions.
    void reset() {
        open.clear();
        truncated();
    }
}
