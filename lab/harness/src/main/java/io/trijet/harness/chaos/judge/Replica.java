// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessageId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The messages of the topic that one node served at the end of the run: each queue from its first message to its last.
public record Replica(String node, Map<QueueName, List<Entry>> queues) {
    /// Message at one offset. `id` is empty if the body is not what was sent.
    public record Entry(long offset, Optional<SentMessageId> id) {}

    /// Returns the locations of each sent message on this replica. Reports stored messages that were never sent to
    /// `findings`.
    Map<SentMessageId, List<MessagePlace>> places(Set<SentMessageId> sent, Findings findings) {
        var places = new HashMap<SentMessageId, List<MessagePlace>>();
        queues.forEach((queue, entries) -> {
            for (var entry : entries) {
                var place = new MessagePlace(queue, entry.offset());
                if (entry.id().filter(sent::contains).isPresent())
                    places.computeIfAbsent(entry.id().get(), _ -> new ArrayList<>())
                            .add(place);
                else
                    findings.add(
                            ViolationKind.PHANTOMS,
                            node + " " + place + entry.id().map(id -> " " + id).orElse(" damaged"));
            }
        });
        return places;
    }
}
