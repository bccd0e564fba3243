// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Map;

/// Reads messages to find their store times, in wall-clock milliseconds.
@FunctionalInterface
public interface StoredTimes {
    /// The first message of a queue of the group from this offset on.
    record Place(String shard, QueueKey queue, long offset) {}

    /// Leaves out what cannot be read soon.
    Map<Place, Long> of(List<Place> places);
}
