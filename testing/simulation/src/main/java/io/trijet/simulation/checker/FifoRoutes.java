// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import io.trijet.protocol.KeyPlacement;
import io.trijet.protocol.QueueSet;
import io.trijet.protocol.body.TopicRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Checks every route of a FIFO topic that any node returns: it has only queues that the operator requested, remoting
/// producers use all of them, and between any two routes a key moves only if it must.
///
/// Nodes may lag and requests may arrive late, so a route is compared with everything that was ever requested and
/// returned.
public final class FifoRoutes {
    private static final int KEYS = 64;

    private final Consumer<Violation> violated;
    private final Set<QueueSet.Range> requested = new HashSet<>();
    private final Set<KeyPlacement> seen = new LinkedHashSet<>();

    public FifoRoutes(Consumer<Violation> violated) {
        this.violated = violated;
    }

    /// Records that the operator is about to request `queueCount` queues on the broker name.
    public void requested(String broker, int queueCount) {
        requested.add(new QueueSet.Range(broker, queueCount));
    }

    public void returned(TopicRoute route, KeyPlacement placement) {
        var queues = placement.current();
        if (!requested.containsAll(queues.ranges()))
            violated.accept(new Violation("only an operator changes the queues of a FIFO topic", "it has " + queues));
        var sorted = queues.ranges().stream()
                .sorted(Comparator.comparing(QueueSet.Range::broker))
                .toList();
        if (!ofSelector(route, sorted).equals(sorted))
            violated.accept(new Violation(
                    "a queue selector has all queues of a FIFO topic", ofSelector(route, sorted) + " of " + queues));
        if (!queues.isEmpty() && seen.add(placement)) for (var other : seen) compare(other, placement);
    }

    /// Returns the queues that a remoting producer derives from a route (RocketMQ:
    /// `topicRouteData2TopicPublishInfo`).
    private static List<QueueSet.Range> ofSelector(TopicRoute route, List<QueueSet.Range> writable) {
        var ranges = new ArrayList<QueueSet.Range>();
        if (route.orderedQueues().isPresent()) {
            for (var part : route.orderedQueues().get().split(";", -1)) {
                var words = part.split(":", -1);
                ranges.add(new QueueSet.Range(words[0], Integer.parseInt(words[1])));
            }
            return ranges;
        }
        for (var range : writable) {
            boolean isLed = route.brokers().stream()
                    .anyMatch(broker -> broker.brokerName().equals(range.broker())
                            && broker.addresses().containsKey(0L));
            if (isLed) ranges.add(range);
        }
        return ranges;
    }

    private void compare(KeyPlacement one, KeyPlacement other) {
        for (int key = 0; key < KEYS; key++) {
            var here = one.place("key-" + key);
            var there = other.place("key-" + key);
            if (here.equals(there)
                    || !other.current().contains(here)
                    || !one.current().contains(there)) continue;
            violated.accept(new Violation(
                    "a key moves only from a removed queue or to an added one",
                    "key-" + key + " maps to " + here + " of " + one.current() + " and to " + there + " of "
                            + other.current()));
            return;
        }
    }
}
