// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks a POP group with a filter whose offsets are reset: it receives only matching messages, and after the last
/// reset it receives all of them again.
public final class FilteredPops {
    private record Place(QueueId queue, long queueOffset) {}

    private final ClientHistory history;
    private final String group;
    private final Predicate<String> matches;

    /// Creates the check. `matches` tests whether the message with a given id passes the group's filter.
    public FilteredPops(ClientHistory history, String group, Predicate<String> matches) {
        this.history = history;
        this.group = group;
        this.matches = matches;
    }

    public void checkDeliveries(Consumer<String> violated) {
        history.of(ClientCall.Pop.class)
                .filter(pop -> pop.group().equals(group))
                .flatMap(pop -> pop.messages().stream())
                .filter(given -> !matches.test(given.message().id()))
                .forEach(given -> violated.accept(group + " received " + given + ", which its filter excludes"));
    }

    /// Checks that the group received every matching message after its last reset. Call once it has popped
    /// everything. `resetNanos` holds the request time of the last reset to the oldest message, by broker name.
    public void checkDone(ReplicaContents stored, Map<String, Long> resetNanos, Consumer<String> violated) {
        var lastNanos = new HashMap<Place, Long>();
        history.of(ClientCall.Pop.class)
                .filter(pop -> pop.group().equals(group))
                .forEach(pop -> pop.messages()
                        .forEach(given -> lastNanos.merge(
                                new Place(given.queue(), given.message().queueOffset()),
                                pop.span().endedNanos(),
                                Math::max)));
        stored.messages().forEach((queue, messages) -> {
            long since = resetNanos.getOrDefault(queue.broker(), 0L);
            for (var message : messages)
                if (matches.test(message.id())
                        && lastNanos.getOrDefault(new Place(queue, message.queueOffset()), -1L) < since)
                    violated.accept(group + " did not receive " + message + " of " + queue + " after " + since + " ns");
        });
    }
}
