// SPDX-License-Identifier: Apache-2.0
/// Background work that follows the commit log: indexing, checkpoints and retention. It handles no requests.
///
/// Start with `Indexer`, which feeds committed records to the state and to the indexes that `ShardIndexes` lists.
/// `Housekeeping` runs the periodic work: `Checkpointer` and `LogRetention` allow old parts of the log to be deleted,
/// and `LogDeleter` deletes them.
@NullMarked
package io.trijet.shard.log;

import org.jspecify.annotations.NullMarked;
