// SPDX-License-Identifier: Apache-2.0
/// The commit log: segment files of checksummed records, recovery after crashes and power cuts,
/// detection and repair of damage. Nothing here knows RocketMQ or replication.
///
/// Start with `Log` (the interface for other modules) and `record` (the layout). `CommitLog` implements it:
/// `TailBuffer` collects records, `Segments` holds the files, `PersistRounds` forces them, `MappedReads` reads them.
/// `Recovery` and `DurableMark` decide what survives a crash, `Scrubber` finds damage in the open log,
/// and `CorruptRanges` keeps it until it is repaired. `TailCut`, `LogReset` and `Retention` delete.
/// `index` has what is derived from the log, and is not imported here.
@NullMarked
package io.trijet.storage;

import org.jspecify.annotations.NullMarked;
