// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// An incremental search for messages with one key, newest first: first in the log, then in the kept messages outside
/// it, part by part.
///
/// Owned by the shard's lane, which can do other work between two steps.
public final class KeySearch {
    private final KeyIndex keys;
    private final OlderKeys older;
    private final KeyIndex.Query query;
    private final List<KeyIndex.Hit> found = new ArrayList<>();
    /// The log position at and above which all records have been searched.
    private long searchedFrom = Long.MAX_VALUE;

    KeySearch(KeyIndex keys, OlderKeys older, KeyIndex.Query query) {
        this.keys = keys;
        this.older = older;
        this.query = query;
    }

    /// Performs the next step, and returns false when the search is complete. A step that throws
    /// `ArchivedRecordException` can be retried.
    public boolean step() throws IOException {
        searchedFrom =
                searchedFrom == Long.MAX_VALUE ? keys.query(query, found) : older.find(query, searchedFrom, found);
        return searchedFrom > query.startPosition() && found.size() < query.maxCount();
    }

    /// Returns the hits found so far. Only hashes are compared, so a hit may belong to a different key.
    public List<KeyIndex.Hit> found() {
        return Collections.unmodifiableList(found);
    }
}
