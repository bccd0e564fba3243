// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.record.CorruptRecordException;
import java.util.List;

/// Keys of messages that are kept although the log no longer has their records.
///
/// Owned by the shard's lane.
public interface OlderKeys {
    /// The implementation for a log that retains no messages below its start.
    OlderKeys NONE = (_, _, _) -> 0;

    /// Searches the newest batch of kept records (those retained beyond the commit log) before the position
    /// `below`, and adds the hits to `found`, newest first. Returns the lowest position searched, or 0 if no
    /// records remain. Throws without adding hits if a message is archived (`ArchivedRecordException`) or corrupt.
    long find(KeyIndex.Query query, long below, List<KeyIndex.Hit> found) throws CorruptRecordException;
}
