// SPDX-License-Identifier: Apache-2.0
/// Indexes that are derived from the commit log: consume queues, message keys, and the timers of delayed messages.
/// Start with `DerivedIndexes`, through which everything that keeps them in step with the log goes,
/// without knowing which there are.
///
/// `MessageArrivals` notifies those who wait for a message. Nothing here reads the log; `log.Indexer` does.
@NullMarked
package io.trijet.shard.index;

import org.jspecify.annotations.NullMarked;
