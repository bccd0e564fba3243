// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.cluster.config.AddedShard.Stage;
import java.util.List;
import java.util.Optional;

/// The shards added since the cluster was formed, as seen by a process that has `shards`. Thread-safe.
public record AddedShards(List<String> shards, ClusterNodes nodes) {
    /// Empty for a shard that the cluster was formed with.
    public Optional<AddedShard> of(int shardNumber) {
        for (var shard : nodes.list().added())
            if (shard.name().equals(shards.get(shardNumber))) return Optional.of(shard);
        return Optional.empty();
    }

    /// Whether the shard is still hidden from clients, because some node may not have it.
    public boolean isComing(int shardNumber) {
        return of(shardNumber).filter(shard -> shard.stage() == Stage.COMING).isPresent();
    }

    /// All shards that are advertised to clients.
    public List<String> open() {
        if (nodes.list().added().isEmpty()) return shards;
        var coming = nodes.list().shards(Stage.COMING);
        return coming.isEmpty()
                ? shards
                : shards.stream().filter(shard -> !coming.contains(shard)).toList();
    }

    /// The same for a change that is appended after `logged`, which may not be safe yet. A shard that this list opens
    /// has already been given its topics and groups, and the change must keep them.
    public List<String> openAfter(NodeList logged) {
        var open = open();
        return shards.stream()
                .filter(shard ->
                        open.contains(shard) || logged.shards(Stage.READABLE).contains(shard))
                .toList();
    }

    /// Those that this process has yet to open.
    public List<String> lacking() {
        var added = nodes.list().added();
        if (added.isEmpty() || shards.contains(added.getLast().name())) return List.of();
        return added.stream()
                .map(AddedShard::name)
                .filter(name -> !shards.contains(name))
                .toList();
    }

    /// Whether this process lacks a shard that clients know: it was away all the time while that came.
    public boolean areMissed() {
        var coming = nodes.list().shards(Stage.COMING);
        return lacking().stream().anyMatch(name -> !coming.contains(name));
    }

    /// How many shards the cluster has by this list, of which this process may lack the last ones.
    public int count(NodeList list) {
        long lacking = list.added().stream()
                .filter(shard -> !shards.contains(shard.name()))
                .count();
        return shards.size() + (int) lacking;
    }
}
