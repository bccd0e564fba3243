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

    /// Performs one step of a key search through the messages that have outlived the commit log, going backwards
    /// from the position `below`. Adds the hits to `found`, newest first.
    ///
    /// Returns the value of `below` for the next step, or 0 if nothing remains. Throws without adding hits if a
    /// message is corrupt or must first be fetched from the archive (`ArchivedRecordException`).
    long find(KeyIndex.Query query, long below, List<KeyIndex.Hit> found) throws CorruptRecordException;
}
