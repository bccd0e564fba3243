// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Address;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Removes closed connections from the quota entities that count them. Thread-safe.
///
/// A connection is counted again after each silence, and for each name that it uses. Close listeners cannot be
/// removed, so it gets only one.
final class CountedConnections {
    /// The number of entities that are remembered per connection. From there on, closing it searches all entities.
    static final int MAX_REMEMBERED = 16;

    private final ConcurrentHashMap<Object, Set<OpenConnections>> byConnection = new ConcurrentHashMap<>();
    private final Consumer<Address> removeFromAll;

    CountedConnections(Consumer<Address> removeFromAll) {
        this.removeFromAll = removeFromAll;
    }

    /// Records that `counter` counts the connection. `onClosed` adds a close listener to that connection.
    void add(Object connection, Address address, OpenConnections counter, Consumer<Runnable> onClosed) {
        Set<OpenConnections> first = ConcurrentHashMap.newKeySet();
        var counters = byConnection.compute(connection, (_, known) -> {
            var all = known == null ? first : known;
            if (all.size() < MAX_REMEMBERED) all.add(counter);
            return all;
        });
        if (!first.isEmpty())
            onClosed.accept(() -> {
                byConnection.remove(connection);
                if (counters.size() == MAX_REMEMBERED) removeFromAll.accept(address);
                else for (var each : counters) each.closed(address);
            });
    }
}
