// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Metric;

/// Metrics of the storage module. Faults come first; a test provokes each and asserts its counter.
public enum StorageMetric implements Metric {
    TORN_TAILS_DROPPED(Unit.COUNT, "Starts that dropped an incomplete record at the end of the log."),
    DAMAGED_RECORDS_FOUND(Unit.COUNT, "Damaged records found below the durable mark."),
    DAMAGED_BYTES_CUT(Unit.BYTES, "Bytes cut after damage, to be fetched again from a replica."),
    DAMAGE_REPAIRED(Unit.COUNT, "Damaged ranges repaired from a replica."),
    DAMAGED_RANGES_FOUND(Unit.COUNT, "Damaged ranges found below the durable mark, by the scrubber or at start."),
    DAMAGED_RANGES(Kind.GAUGE, Unit.COUNT, "Known damaged ranges that are not repaired yet."),
    SCRUBBED_BYTES(Unit.BYTES, "Bytes that the scrubber has read."),
    SCRUB_PASSES(Unit.COUNT, "Complete passes of the scrubber over the log and kept/."),
    DIVERGED_FILES_DROPPED(Unit.COUNT, "Cut tails deleted from diverged/ to keep it within its limits."),
    TAILS_CUT(Unit.COUNT, "Diverged tails that were cut and kept in diverged/."),
    CUT_BYTES(Unit.BYTES, "Bytes of diverged tails that were cut and kept in diverged/."),
    DISK_FAILURES(Unit.COUNT, "Failed writes or forces, after which the log accepts no writes."),
    STALE_FORCES_DROPPED(Unit.COUNT, "Forces that ended after their bytes had been cut."),
    FILLS_FAILED(Unit.COUNT, "Failed attempts to preallocate log space."),
    MARK_SLOTS_IGNORED(Unit.COUNT, "Slots of the durable mark whose checksum was wrong."),
    UNFINISHED_RESETS_REPEATED(Unit.COUNT, "Starts that finished an interrupted reset of a log."),
    INDEX_RUNS_DROPPED(
            Unit.COUNT, "Index files dropped because they or an earlier one were damaged; rebuilt from the log."),
    INDEX_RUNS_MERGED(Unit.COUNT, "Index files replaced by a merged one."),
    INDEX_ENTRIES_IGNORED(Unit.COUNT, "Damaged entries of the key index."),
    CHECKPOINTS_IGNORED(Unit.COUNT, "Damaged or incomplete checkpoints."),
    CHECKPOINTS_PUT_OFF(Unit.COUNT, "Checkpoints skipped because the disk was too full."),
    KEPT_RECORDS_DAMAGED(Unit.COUNT, "Reads of damaged records in kept/: another replica has them."),
    KEPT_FILES_DAMAGED(Kind.GAUGE, Unit.COUNT, "Known damaged files in kept/ that are not repaired yet."),
    KEPT_FILES_REPAIRED(Unit.COUNT, "Damaged files in kept/ that were replaced by sound ones."),
    KEPT_PUT_OFF(
            Unit.COUNT,
            "Times that retention waited because the disk had no room for what topics are kept longer for."),
    KEPT_FILES_WRITTEN(Unit.COUNT, "Files of messages written that outlive their part of the log."),
    KEPT_BYTES(Kind.GAUGE, Unit.BYTES, "Size of the messages in kept/, which topics are kept longer for than the log."),
    ARCHIVED_BYTES(Kind.GAUGE, Unit.BYTES, "Size of the kept messages that are in the archive and not on this disk."),
    ARCHIVED_FILES_REPLACED(
            Unit.COUNT, "Files of kept messages whose records left this disk, because the archive has them."),
    ARCHIVE_BYTES_FETCHED(Unit.BYTES, "Bytes of archived messages fetched for whoever reads them."),
    ARCHIVE_READS_FAILED(Unit.COUNT, "Failed attempts to read something from the archive."),
    RECOVERED_BYTES(Unit.BYTES, "Bytes of whole records above the durable mark that a start wrote again."),
    FSYNC_NANOS(Kind.HISTOGRAM, Unit.NANOS, "Time until a force of the log completed on the group's lane."),
    WRITTEN_BYTES(Unit.BYTES, "Bytes of records written to the log."),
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
