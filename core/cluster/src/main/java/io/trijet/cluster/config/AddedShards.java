// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.cluster.config.AddedShard.Stage;
import java.util.List;
import java.util.Optional;

/// The shards added since the cluster was formed, as seen by a process that has `shards`. Thread-safe.
public record AddedShards(List<String> shards, ClusterNodes nodes) {
    /// Returns the added shard with this number, or empty if it is one of the cluster's original shards.
    public Optional<AddedShard> of(int shardNumber) {
        for (var shard : nodes.list().added())
            if (shard.name().equals(shards.get(shardNumber))) return Optional.of(shard);
        return Optional.empty();
    }

    /// Returns whether the shard is still hidden from clients, because some node may not have opened it.
    public boolean isComing(int shardNumber) {
        return of(shardNumber).filter(shard -> shard.stage() == Stage.COMING).isPresent();
    }

    /// Returns the shards that are advertised to clients.
    public List<String> open() {
        if (nodes.list().added().isEmpty()) return shards;
        var coming = nodes.list().shards(Stage.COMING);
        return coming.isEmpty()
                ? shards
                : shards.stream().filter(shard -> !coming.contains(shard)).toList();
    }

    /// Returns the shards that a change of topics or groups must cover. These are the shards visible to clients,
    /// plus those that become visible once the node list `logged` is committed. The latter have already copied the
    /// metadata, and would otherwise miss the change.
    public List<String> openAfter(NodeList logged) {
        var open = open();
        return shards.stream()
                .filter(shard ->
                        open.contains(shard) || logged.shards(Stage.READABLE).contains(shard))
                .toList();
    }

    /// Returns the added shards that this process has not opened yet.
    public List<String> unopened() {
        var added = nodes.list().added();
        if (added.isEmpty() || shards.contains(added.getLast().name())) return List.of();
        return added.stream()
                .map(AddedShard::name)
                .filter(name -> !shards.contains(name))
                .toList();
    }

    /// Returns whether this process lacks a shard that is already advertised to clients, which happens if the node
    /// was down while the shard was added.
    public boolean lacksAdvertisedShard() {
        var coming = nodes.list().shards(Stage.COMING);
        return unopened().stream().anyMatch(name -> !coming.contains(name));
    }

    /// Returns the cluster's shard count according to `list`, including shards that this process has not opened.
    public int count(NodeList list) {
        long lacking = list.added().stream()
                .filter(shard -> !shards.contains(shard.name()))
                .count();
        return shards.size() + (int) lacking;
    }
}
