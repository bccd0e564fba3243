// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.body.TopicStats;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Finds out which sends a topic holds, by reading every message from its leader once. Used by one thread.
final class TopicAudit {
    private static final Duration SETTLES_WITHIN = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(250);

    private final ClusterAdmin admin;
    private final String topic;
    private final Map<QueueName, Long> nextOffsets = new HashMap<>();

    TopicAudit(String nameServers, String topic) throws Failure {
        this.admin = Connections.admin(nameServers);
        this.topic = topic;
        for (var queue : admin.topicStats(topic).keySet())
            nextOffsets.put(new QueueName(topic, queue.brokerName(), queue.queueId()), 0L);
    }

    /// Returns the number of messages ever stored in the topic, or empty unless every queue has a leader that
    /// responds.
    Optional<Long> count() {
        try {
            return Optional.of(admin.topicStats(topic).values())
                    .filter(ranges -> ranges.size() == nextOffsets.size())
                    .map(ranges -> ranges.stream()
                            .mapToLong(TopicStats.QueueRange::maxOffset)
                            .sum());
        } catch (Failure _) {
            return Optional.empty();
        }
    }

    /// Waits until the topic's message count stops growing; returns false on timeout. The count can grow after the
    /// load ends, because one-way sends may still be in flight and RocketMQ indexes messages after acknowledging
    /// them.
    private boolean awaitSettled() throws InterruptedException {
        return Polling.until(SETTLES_WITHIN, Duration.ZERO, () -> {
            var before = count();
            Thread.sleep(POLL);
            return before.isPresent() && before.equals(count());
        });
    }

    /// Reads the messages stored since the last call, and returns the sequence numbers of those sent in the load
    /// step `offerId`. Returns empty if a queue cannot be read.
    Optional<BitSet> readNew(int offerId) throws InterruptedException {
        if (!awaitSettled()) return Optional.empty();
        var found = new BitSet();
        try (var reader = new ReadBack()) {
            var leaders = admin.leaders();
            for (var next : nextOffsets.entrySet()) {
                var leader = leaders.get(next.getKey().broker());
                if (leader == null) return Optional.empty();
                var replica = new ReadBack.Replica(next.getKey().broker(), "", leader.toString());
                reader.read(replica, next.getKey(), next.getValue(), (_, offset, body) -> {
                    NumberedBody.number(body, offerId).ifPresent(found::set);
                    next.setValue(offset + 1);
                });
            }
            return Optional.of(found);
        } catch (Failure | IOException _) {
            return Optional.empty();
        }
    }
}
