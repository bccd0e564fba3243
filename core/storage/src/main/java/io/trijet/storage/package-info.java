// SPDX-License-Identifier: Apache-2.0
/// The commit log: segment files of checksummed records, recovery after crashes and power failures, detection and
/// repair of damage. Independent of RocketMQ and replication.
///
/// Start with `Log` (the interface for other modules) and `record` (the layout). `CommitLog` implements it:
/// `TailBuffer` buffers records, `Segments` holds the files, `FsyncRounds` fsyncs them, `MappedReads` reads them.
/// `Recovery` and `DurableMark` decide what survives a crash, `Scrubber` finds damage in the open log, and
/// `CorruptRanges` tracks it until it is repaired. `LogTruncation`, `LogReset` and `Retention` delete. `index` has what
/// is
/// derived from the log, and is not imported here.
@NullMarked
package io.trijet.storage;

import org.jspecify.annotations.NullMarked;
