// SPDX-License-Identifier: Apache-2.0
/// Reads a log for operators and backups: pieces (`BackupPiece`), checksums (`ChecksumRuns`), pages of a queue
/// (`QueuePage`), and messages that are not served (`UnservedMessages`). Read-only; imports no handler.
@NullMarked
package io.trijet.broker.log;

import org.jspecify.annotations.NullMarked;
