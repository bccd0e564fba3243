// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What happens between a `NewGroup`'s first subscription to a topic and its restart. Each has its own topic, which
/// retention has shortened unless `isWhole`.
enum FirstRun {
    /// A rolling deployment adds the topic. While the old process runs, nobody consumes its share of the queues.
    ADDED_TOPIC,
    /// The topic is idle, and the consumer stops before its first periodic commit.
    EARLY_STOP,
    /// The listener hangs on its first messages.
    HANGING_LISTENER,
    /// Only one queue gets messages.
    IDLE_QUEUES,
    /// The topic was deleted and created again, and retention has passed the deletion.
    RECREATED_TOPIC,
    YOUNG_TOPIC;

    String topic() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns true if the topic has all of its messages, so that the default policy reads them.
    boolean isWhole() {
        return this == RECREATED_TOPIC || this == YOUNG_TOPIC;
    }

    /// Returns true if every queue gets messages during the first run.
    boolean isBusy() {
        return this == ADDED_TOPIC || this == HANGING_LISTENER;
    }

    /// Returns the clients whose habits put them at risk in this run. Every seed has one of them.
    List<NewGroup.Client> clientsAtRisk() {
        return this == IDLE_QUEUES
                ? List.of(NewGroup.Client.LITE_PULL)
                : List.of(NewGroup.Client.PUSH_5_5, NewGroup.Client.PUSH_4_9);
    }

    /// Returns all clients whose models can play this run.
    List<NewGroup.Client> clients() {
        if (this == HANGING_LISTENER) return clientsAtRisk();
        return Stream.of(NewGroup.Client.values())
                .filter(client -> this != ADDED_TOPIC || client.pulls())
                .toList();
    }
}
