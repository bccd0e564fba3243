// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Tunable;
import io.trijet.storage.index.KeyHash;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.OlderKeys;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Finds kept messages by key, file by file. A search that encounters damage fails rather than return incomplete
/// results.
///
/// Owned by the shard's lane.
final class KeptKeySearch implements OlderKeys {
    /// The maximum number of records read in one step.
    private static final Tunable STEP_RECORDS = new Tunable("KeptKeySearch.STEP_RECORDS", 16, 1);

    private final KeptMessages kept;
    private final int stepRecords;

    KeptKeySearch(KeptMessages kept) {
        stepRecords = kept.tuning().get(STEP_RECORDS);
        this.kept = kept;
    }

    /// Searches one file, or only a part of it if many messages have the key.
    @Override
    public long find(KeyIndex.Query query, long below, List<KeyIndex.Hit> found) throws CorruptRecordException {
        int count = kept.files().countBelow(below);
        if (count == 0) return 0;
        var file = kept.files().get(count - 1);
        var records = recordsWithKey(file, query, below);
        var here = new ArrayList<KeyIndex.Hit>();
        ArchivedRecordException archived = null;
        for (long record : records) {
            if (found.size() + here.size() >= query.maxCount()) break;
            try {
                add(query, record, here);
            } catch (ArchivedRecordException e) {
                // Continue, so that the remaining records are fetched concurrently.
                if (archived == null || !e.isBeingFetched()) archived = e;
            }
        }
        if (archived != null) throw archived;
        found.addAll(here);
        return records.size() < stepRecords ? file.from() : records.getLast();
    }

    private List<Long> recordsWithKey(KeptFile file, KeyIndex.Query query, long below) throws CorruptRecordException {
        try {
            return kept.reader(file).recordsWithKey(query.hash(), file.from(), Math.min(below, file.to()), stepRecords);
        } catch (IOException e) {
            kept.unreadable(file, e);
            throw new CorruptRecordException(
                    file.from(), "the key index in " + file.path() + " is being repaired: " + e.getMessage());
        }
    }

    /// Adds the record's messages that match the query to `found`.
    private void add(KeyIndex.Query query, long record, List<KeyIndex.Hit> found) throws CorruptRecordException {
        // Skip an expired record, which may be corrupt and never be repaired.
        if (record < query.startPosition()) return;
        var bytes = kept.record(record);
        var reader = RecordReader.trusting(bytes, record);
        if (!reader.next()) return;
        var here = new TreeMap<Long, KeyIndex.Hit>();
        kept.keyReader().read(reader.payload(), reader.payloadPosition(), (key, position, storeMillis) -> {
            if (KeyHash.of(key) == query.hash()) here.put(position, new KeyIndex.Hit(record, position, storeMillis));
        });
        here.descendingMap().values().stream().filter(query::wants).forEach(found::add);
    }
}
