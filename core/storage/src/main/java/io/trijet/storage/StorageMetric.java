// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Metric;

/// Metrics of the storage module. Faults come first; a test provokes each and asserts its counter.
public enum StorageMetric implements Metric {
    TORN_TAILS_DROPPED(Unit.COUNT, "Incomplete log tails dropped at startup."),
    DAMAGED_RECORDS_FOUND(Unit.COUNT, "Corrupt records found in the fsynced log."),
    DAMAGED_BYTES_CUT(Unit.BYTES, "Bytes truncated after corruption, to be refetched."),
    DAMAGE_REPAIRED(Unit.COUNT, "Corrupt ranges repaired from a replica."),
    DAMAGED_RANGES_FOUND(Unit.COUNT, "Corrupt ranges found by the scrubber or at startup."),
    DAMAGED_RANGES(Kind.GAUGE, Unit.COUNT, "Corrupt ranges awaiting repair."),
    SCRUBBED_BYTES(Unit.BYTES, "Bytes scrubbed."),
    SCRUB_PASSES(Unit.COUNT, "Completed scrubs of the log and kept/."),
    DIVERGED_FILES_DROPPED(Unit.COUNT, "Files deleted from diverged/ by its limits."),
    TAILS_CUT(Unit.COUNT, "Diverged tails moved to diverged/."),
    CUT_BYTES(Unit.BYTES, "Bytes moved to diverged/."),
    DISK_FAILURES(Unit.COUNT, "Failed writes or fsyncs; the log then rejects writes."),
    STALE_FORCES_DROPPED(Unit.COUNT, "Fsyncs that completed after their bytes were truncated."),
    FILLS_FAILED(Unit.COUNT, "Failed log preallocations."),
    MARK_SLOTS_IGNORED(Unit.COUNT, "Durable-mark slots with a bad checksum."),
    UNFINISHED_RESETS_REPEATED(Unit.COUNT, "Interrupted log resets completed at startup."),
    INDEX_DAMAGE_FOUND(Unit.COUNT, "Corrupt queue or timer index files met by a read; repaired from the log."),
    INDEX_RUNS_DROPPED(Unit.COUNT, "Index files dropped after corruption; rebuilt from the log."),
    INDEX_RUNS_MERGED(Unit.COUNT, "Index files merged."),
    INDEX_ENTRIES_IGNORED(Unit.COUNT, "Corrupt key index entries."),
    CHECKPOINTS_IGNORED(Unit.COUNT, "Corrupt or incomplete checkpoints."),
    CHECKPOINTS_PUT_OFF(Unit.COUNT, "Checkpoints skipped: disk full."),
    KEPT_RECORDS_DAMAGED(Unit.COUNT, "Reads of corrupt records in kept/."),
    KEPT_FILES_DAMAGED(Kind.GAUGE, Unit.COUNT, "Corrupt files in kept/ awaiting repair."),
    KEPT_FILES_REPAIRED(Unit.COUNT, "Corrupt files in kept/ repaired."),
    KEPT_PUT_OFF(Unit.COUNT, "Retention runs deferred: no space for kept messages."),
    KEPT_FILES_WRITTEN(Unit.COUNT, "Files written to kept/."),
    KEPT_BYTES(Kind.GAUGE, Unit.BYTES, "Size of kept/: messages retained longer than the log."),
    ARCHIVED_BYTES(Kind.GAUGE, Unit.BYTES, "Size of messages held only in the archive."),
    ARCHIVED_FILES_REPLACED(Unit.COUNT, "Kept-message files whose records left this disk after archiving."),
    ARCHIVE_BYTES_FETCHED(Unit.BYTES, "Bytes fetched from the archive."),
    ARCHIVE_READS_FAILED(Unit.COUNT, "Failed archive reads."),
    RECOVERED_BYTES(Unit.BYTES, "Bytes of complete records past the durable mark rewritten at startup."),
    FSYNC_NANOS(Kind.HISTOGRAM, Unit.NANOS, "Log fsync latency, seen from the event loop."),
    WRITTEN_BYTES(Unit.BYTES, "Record bytes written to the log."),
    SEGMENTS_CREATED(Unit.COUNT, "Segments created."),
    SEGMENTS_DELETED(Unit.COUNT, "Segments deleted by retention.");

    @SuppressWarnings("ImmutableEnumChecker") // A record of constants.
    private final Definition definition;

    StorageMetric(Unit unit, String meaning) {
        this(Kind.COUNTER, unit, meaning);
    }

    StorageMetric(Kind kind, Unit unit, String meaning) {
        definition = new Definition(kind, unit, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
