// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A shard that was added after the cluster was formed.
///
/// `initialVoters` are the data directories that may vote in it from the start, by node number; empty until every node
/// has the shard. A directory that replaces one of them may have lost a vote, and starts as a learner.
///
/// As text: `broker=stage,number:directory id/...,name`.
public record AddedShard(String name, Stage stage, SortedMap<Integer, String> initialVoters) {
    static final String PREFIX = "broker=";

    /// The stages of adding a shard, in order. A shard never returns to an earlier stage.
    public enum Stage {
        /// The nodes are opening the shard's log. The shard is not yet advertised to clients.
        COMING,
        /// The shard's queues are advertised to consumers but not yet to producers, so that no consumer misses
        /// the first messages.
        READABLE,
        OPEN
    }

    public AddedShard {
        initialVoters = Collections.unmodifiableSortedMap(new TreeMap<>(initialVoters));
    }

    static AddedShard coming(String name) {
        return new AddedShard(name, Stage.COMING, Collections.emptySortedMap());
    }

    AddedShard as(Stage next) {
        return new AddedShard(name, next, initialVoters);
    }

    static AddedShard parse(String text) {
        var parts = text.substring(PREFIX.length()).split(",", 3);
        if (parts.length < 3 || parts[2].isEmpty())
            throw new IllegalArgumentException("expected broker=stage,founders,name, was '" + text + "'");
        var founders = new TreeMap<Integer, String>();
        for (var founder : parts[1].split("/", -1)) {
            int colon = founder.indexOf(':');
            if (colon > 0) founders.put(Integer.parseInt(founder.substring(0, colon)), founder.substring(colon + 1));
            else if (!founder.isEmpty()) throw new IllegalArgumentException("no founder: '" + founder + "'");
        }
        return new AddedShard(parts[2], Stage.valueOf(parts[0].toUpperCase(Locale.ROOT)), founders);
    }

    @Override
    public String toString() {
        var voting = initialVoters.entrySet().stream()
                .map(founder -> founder.getKey() + ":" + founder.getValue())
                .collect(Collectors.joining("/"));
        return PREFIX + stage.name().toLowerCase(Locale.ROOT) + "," + voting + "," + name;
    }
}
