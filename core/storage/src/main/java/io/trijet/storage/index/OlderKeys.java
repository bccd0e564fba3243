// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.record.CorruptRecordException;
import java.util.List;

/// Keys of messages that are kept although the log no longer has their records.
///
/// Owned by the shard's lane.
public interface OlderKeys {
    /// For a log of which nothing is kept beyond its start.
    OlderKeys NONE = (_, _, _) -> 0;

    /// Looks at a part of what is kept of records below `below`, the youngest. Adds what is wanted, the youngest
    /// first. Returns from where on all was looked at; 0 if there is nothing more. If a message is in the archive
    /// (`ArchivedRecordException`) or damaged, nothing was added.
    long find(KeyIndex.Query query, long below, List<KeyIndex.Hit> found) throws CorruptRecordException;
}
