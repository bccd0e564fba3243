// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.trijet.broker.log.QueuePlace;
import java.util.List;
import java.util.Optional;

/// Looks up messages in this node's replicas for a scrape. A call waits for a moment at most.
public interface MessageLocator {
    /// See `QueuePlace.positions`; empty if the replica does not respond.
    List<Long> positions(String shard, List<QueuePlace> places);

    /// Reads the message for its store time, in wall-clock milliseconds.
    Optional<Long> storedMillis(String shard, QueuePlace place);
}
