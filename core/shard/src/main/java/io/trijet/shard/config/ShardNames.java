// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.config;

import java.util.List;
import java.util.stream.Stream;

/// The shards that a process has, in the order of their numbers. The list only grows, at its end.
///
/// Any thread may ask. It grows on the first shard's lane, so a task of that lane sees the same from start to end.
public final class ShardNames {
    private volatile List<String> names;

    ShardNames(List<String> names) {
        this.names = List.copyOf(names);
    }

    List<String> now() {
        return names;
    }

    /// On the first shard's lane.
    public void add(String name) {
        names = Stream.concat(names.stream(), Stream.of(name)).toList();
    }
}
