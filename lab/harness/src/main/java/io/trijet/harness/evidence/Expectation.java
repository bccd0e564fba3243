// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/// The messages that every replica must hold according to the ledger, indexed by message and by queue offset.
public final class Expectation {
    private final List<Acknowledged> entries;
    private final Map<SentMessageId, Integer> byId = new HashMap<>();
    private final Map<QueueName, Map<Long, Integer>> byPlace = new HashMap<>();

    public Expectation(List<Acknowledged> entries) {
        this.entries = List.copyOf(entries);
        for (int i = 0; i < entries.size(); i++) {
            var entry = entries.get(i);
            byId.put(entry.id(), i);
            // After an accepted data loss, an offset can be acknowledged twice; the later entry wins.
            byPlace.computeIfAbsent(entry.queue(), queue -> new HashMap<>()).put(entry.offset(), i);
        }
    }

    public int count() {
        return entries.size();
    }

    public Acknowledged entry(int index) {
        return entries.get(index);
    }

    /// Returns the index of the message's entry, or -1 if the message was never acknowledged.
    public int indexOf(SentMessageId id) {
        return byId.getOrDefault(id, -1);
    }

    /// Returns the index of the acknowledged message that should be stored at this queue offset, or -1 if there is
    /// none.
    public int at(QueueName queue, long offset) {
        return byPlace.getOrDefault(queue, Map.of()).getOrDefault(offset, -1);
    }

    /// Returns the queues that have acknowledged messages.
    public SequencedSet<QueueName> queues() {
        var queues = new LinkedHashSet<QueueName>();
        for (var entry : entries) queues.add(entry.queue());
        return queues;
    }
}
