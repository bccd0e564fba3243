// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.trijet.broker.log.QueuePlace;
import java.util.List;
import java.util.Optional;

/// Looks up messages in this node's replicas for a scrape. Calls block only briefly.
public interface MessageLocator {
    /// Looks up the log positions of the given queue offsets. The lookup is time-limited, so the result may cover
    /// only the first few. It is empty if the replica does not respond.
    List<Long> positions(String shard, List<QueuePlace> places);

    /// Reads the message and returns its store time, in wall-clock milliseconds.
    Optional<Long> storedMillis(String shard, QueuePlace place);
}
