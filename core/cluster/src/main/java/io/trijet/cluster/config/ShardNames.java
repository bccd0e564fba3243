// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.util.List;
import java.util.stream.Stream;

/// The shards of a process, ordered by number. The list is append-only.
///
/// Readable from any thread. It grows on the first shard's lane, so a task on that lane sees the same list from start
/// to end.
public final class ShardNames {
    private volatile List<String> names;

    ShardNames(List<String> names) {
        this.names = List.copyOf(names);
    }

    List<String> now() {
        return names;
    }

    /// Appends a shard. Must be called on the first shard's lane.
    public void add(String name) {
        names = Stream.concat(names.stream(), Stream.of(name)).toList();
    }
}
