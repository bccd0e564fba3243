// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.QueueSet;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.Difference;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.TopicAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;

/// Reports how a change of the queues of FIFO topics affects message order. Changes nothing.
public record OrderWarnings(TopicAdmin admin) {
    private static final String CONSEQUENCE = "new messages of a key that moves can overtake its unconsumed ones,"
            + " and remoting producers with a queue selector move nearly all their keys."
            + " To preserve order, stop the producers and let the consumers catch up first";
    /// The maximum number of topics listed in the warnings about a shard.
    private static final int MAX_TOPICS = 20;

    /// Returns a warning for each FIFO topic whose writable queues change. If there are any, a final entry explains
    /// the effect on message order.
    List<String> of(List<Difference.OfTopic> changes) {
        var warnings = new ArrayList<String>();
        for (var change : changes) {
            if (change.after().isEmpty()
                    || !TopicConfig.isAnyFifo(change.before().values())) continue;
            var before = writable(change.before());
            var after = writable(change.after());
            if (before.equals(after)) continue;
            if (!before.isEmpty() && !after.isEmpty()) warnings.add(moved(change.name(), before, after));
            else if (change.before().size() > 1)
                warnings.add("FIFO topic " + change.name()
                        + ": in a cluster whose upgrade is not finished, its keys move between queues"
                        + " while the permission is changed on each broker name in turn");
        }
        return explained(warnings);
    }

    /// Returns warnings about the FIFO topics whose keys move to other queues when a shard is opened (`isOffered`
    /// is true) or closed to producers.
    public List<String> ofBrokerName(String broker, boolean isOffered) throws Failure {
        var byBroker = admin.cluster().topicsByBroker();
        var there = byBroker.get(broker);
        if (there == null) return List.of();
        var topics = new TreeSet<>(there.keySet());
        topics.removeIf(topic ->
                !TopicConfig.isAnyFifo(TopicAdmin.onEach(topic, byBroker).values()));
        var warnings = new ArrayList<String>();
        for (var topic : topics.stream().limit(MAX_TOPICS).toList()) {
            int count = writable(TopicAdmin.onEach(topic, byBroker)).countOn(broker);
            ofBrokerName(topic, broker, isOffered ? count : 0).ifPresent(warnings::add);
        }
        if (topics.size() > MAX_TOPICS)
            warnings.add(broker + " has " + (topics.size() - MAX_TOPICS) + " more FIFO topics");
        return explained(warnings);
    }

    private Optional<String> ofBrokerName(String topic, String broker, int queueCount) {
        var route = route(topic);
        if (route.isEmpty()) return Optional.of("FIFO topic " + topic + ": an unknown share of its keys moves");
        var before = route.get().queues();
        if (before.countOn(broker) == queueCount || before.isEmpty()) return Optional.empty();
        var ranges = new ArrayList<>(before.ranges());
        ranges.removeIf(range -> range.broker().equals(broker));
        if (queueCount > 0) ranges.add(new QueueSet.Range(broker, queueCount));
        return Optional.of(
                ranges.isEmpty()
                        ? "FIFO topic " + topic + ": it has no other writable queues, so its producers will fail"
                        : moved(topic, before, new QueueSet(ranges)));
    }

    private String moved(String topic, QueueSet before, QueueSet after) {
        int shared = before.countShared(after);
        int all = before.size() + after.size() - shared;
        var share = route(topic).filter(TopicAdmin.Writable::movesFewKeys).isPresent()
                ? "about " + Math.ceilDiv(100 * (all - shared), all) + " % of its keys"
                : "up to all of its keys";
        return "FIFO topic " + topic + ": going from " + before.size() + " to " + after.size()
                + " writable queues moves " + share + " (message groups) to another queue";
    }

    private Optional<TopicAdmin.Writable> route(String topic) {
        try {
            return Optional.of(admin.writable(topic));
        } catch (Failure _) {
            return Optional.empty();
        }
    }

    private static List<String> explained(List<String> warnings) {
        if (!warnings.isEmpty()) warnings.add(CONSEQUENCE);
        return warnings;
    }

    private static QueueSet writable(SortedMap<String, TopicConfig> onEach) {
        return QueueSet.of(onEach.entrySet().stream()
                .map(entry -> QueueCounts.of(entry.getKey(), entry.getValue()))
                .toList());
    }
}
