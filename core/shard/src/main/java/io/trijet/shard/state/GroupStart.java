// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.List;

/// Where a consumer group starts in all queues of a topic. Immutable.
///
/// `offsets` is indexed by shard number and then by queue id. An offset that is 0 or absent stands for the queue's
/// oldest message, so queues and shards that are added later are read whole. Until the start `isDecided`, the group's
/// policy is unknown, and the offsets are those of the default policy.
public record GroupStart(boolean isDecided, List<List<Long>> offsets) {
    public static final GroupStart OLDEST = new GroupStart(true, List.of());

    public GroupStart {
        offsets = offsets.stream().<List<Long>>map(List::copyOf).toList();
    }

    public List<Long> offsetsOn(int shard) {
        return shard >= 0 && shard < offsets.size() ? offsets.get(shard) : List.of();
    }
}
