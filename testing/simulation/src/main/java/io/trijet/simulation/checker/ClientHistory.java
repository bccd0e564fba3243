// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All calls of all clients, in order of completion. Not thread-safe.
public final class ClientHistory {
    private final List<ClientCall> events = new ArrayList<>();

    public void add(ClientCall event) {
        events.add(event);
    }

    public Stream<ClientCall.Send> sends() {
        return of(ClientCall.Send.class);
    }

    public Stream<ClientCall.Send> acknowledged() {
        return sends().filter(send -> send.outcome() == SendOutcome.OK);
    }

    public Stream<ClientCall.Pull> pulls() {
        return of(ClientCall.Pull.class);
    }

    public <T extends ClientCall> Stream<T> of(Class<T> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast);
    }

    /// Groups the calls by `key`, preserving their order within each group.
    static <T, K> SortedMap<K, List<T>> by(Function<T, K> key, Stream<T> calls) {
        return calls.collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toCollection(ArrayList::new)));
    }
}
