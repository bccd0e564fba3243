// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import java.util.BitSet;
import java.util.LinkedHashMap;

/// Detects duplicate requests from one other member: the network may duplicate them, and a duplicated send must not be
/// stored twice.
///
/// The ids of one process count up from 0. An id `WINDOW` behind the newest counts as seen. Each of the member's last
/// few processes has its own window: a late request of a dead process may be the first to arrive from it, so arrival
/// order does not reveal which process is alive.
final class SeenRequests {
    static final int WINDOW = 65_536;
    private static final int MAX_PROCESSES = 3;

    /// The recently seen request ids for each run of the other node's process, keyed by boot id. The least recently
    /// used entry comes first.
    private final LinkedHashMap<Long, Window> windows = new LinkedHashMap<>(4, 1, true);

    /// Records the request, and returns true if it has not been seen before.
    boolean isNew(long boot, long id) {
        if (id < 0) return false;
        var window = windows.computeIfAbsent(boot, _ -> new Window());
        if (windows.size() > MAX_PROCESSES) windows.pollFirstEntry();
        return window.isNew(id);
    }

    private static final class Window {
        private final BitSet seen = new BitSet(WINDOW);
        private long newest = -1;

        boolean isNew(long id) {
            if (id > newest) {
                forget(newest + 1, id);
                newest = id;
            } else if (id <= newest - WINDOW || seen.get(slot(id))) {
                return false;
            }
            seen.set(slot(id));
            return true;
        }

        /// Marks the ids from `first` to `last`, inclusive, as not seen.
        private void forget(long first, long last) {
            if (last - first >= WINDOW) seen.clear();
            else for (long id = first; id <= last; id++) seen.clear(slot(id));
        }
    }

    private static int slot(long id) {
        return (int) (id % WINDOW);
    }
}
