// SPDX-License-Identifier: Apache-2.0
/// Where a consumer group starts in a topic: stored once for the whole cluster, before any consumer is told.
///
/// Start with `GroupStarts`, which offset queries and pops ask. On the first shard, `StartCoordinator` collects the
/// offsets from each shard's `StartFinder`, and logs what `StartRule` decides. `StartSweep` turns that into each
/// shard's consumer offsets. See decision 134.
@NullMarked
package io.trijet.broker.start;

import org.jspecify.annotations.NullMarked;
