// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.protocol.Permission;
import io.trijet.protocol.QueueSet;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.QueueCounts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The queues of an ordered topic, as an operator set them: `broker-a:8;broker-b:8` (RocketMQ: `orderTopicConf`).
/// Pure.
///
/// Producers that receive this list use only these queues, whatever the rest of the route says
/// (`MQClientInstance.topicRouteData2TopicPublishInfo`).
final class OrderedQueues {
    private OrderedQueues() {}

    /// Returns an `orderTopicConf` value that lists all writable queues, or empty if all their shards have leaders.
    /// Without it, producers would ignore a leaderless shard's queues, and hash keys to different queues. The list
    /// has the order in which producers sort queues.
    static Optional<String> whileLeaderless(List<QueueCounts> queues, List<BrokerAddresses> brokers) {
        var writable = QueueSet.of(queues);
        boolean areLed = brokers.stream()
                .allMatch(broker -> broker.addresses().containsKey(0L) || writable.countOn(broker.brokerName()) == 0);
        if (areLed) return Optional.empty();
        var text = writable.ranges().stream()
                .sorted(Comparator.comparing(QueueSet.Range::broker))
                .map(range -> range.broker() + ":" + range.count())
                .collect(Collectors.joining(";"));
        return Optional.of(text).filter(conf -> fits(conf, queues));
    }

    /// Returns whether every queue listed in `text` is writable. The topic may have changed since the list was set.
    static boolean fits(String text, List<QueueCounts> queues) {
        for (var part : text.split(";", -1)) {
            int colon = part.indexOf(':');
            if (colon < 0 || !part.substring(colon + 1).matches("[0-9]{1,6}")) return false;
            var broker = part.substring(0, colon);
            int count = Integer.parseInt(part.substring(colon + 1));
            boolean isThere = queues.stream()
                    .anyMatch(one -> one.brokerName().equals(broker)
                            && Permission.isWritable(one.permission())
                            && count > 0
                            && count <= one.writeQueues());
            if (!isThere) return false;
        }
        return true;
    }
}
