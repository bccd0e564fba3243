// SPDX-License-Identifier: Apache-2.0
/// Work that follows the commit log: indexing, checkpoints and retention. It answers no request.
///
/// Start with `Indexer`, which feeds what is safe to the state and to the indexes that `ShardIndexes` lists.
/// `Checkpointer` and `Housekeeping` let the log become shorter.
@NullMarked
package io.trijet.shard.log;

import org.jspecify.annotations.NullMarked;
