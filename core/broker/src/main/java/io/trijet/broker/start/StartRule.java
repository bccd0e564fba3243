// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.protocol.StartRequest.Policy;
import io.trijet.shard.state.GroupStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides where a consumer group starts in a topic. Pure.
///
/// The first request fixes the offsets of the default policy, even if the group's policy is unknown. A later one may
/// still choose another policy, but the start never moves to a later end of the queues.
final class StartRule {
    private StartRule() {}

    /// Returns whether the request changes nothing, given the stored start.
    static boolean isSettled(boolean isDecided, Policy policy) {
        return isDecided
                || switch (policy) {
                    case UNSUBSCRIBED, UNKNOWN, UNKNOWN_TIME -> true;
                    case OLDEST, END, TIME -> false;
                };
    }

    /// Returns whether `next` needs the offsets that the shards find now.
    static boolean needsShards(@Nullable GroupStart stored, Policy policy) {
        if (stored == null) return policy != Policy.OLDEST;
        return !stored.isDecided() && policy == Policy.TIME;
    }

    /// Returns whether a new start is worth a record. One that nothing can move to a later offset is not, if the group
    /// may never consume the topic.
    static boolean isNeeded(GroupStart start, Policy policy) {
        return policy != Policy.UNSUBSCRIBED
                || start.isDecided()
                || !start.offsets().isEmpty();
    }

    /// Returns the start after a request. `found` has each shard's finding, in which `isDecided` means that the group
    /// has consumed there before. Nobody knows when such a group began, so it skips nothing.
    static GroupStart next(@Nullable GroupStart stored, Policy policy, List<ShardStart> found) {
        if (stored != null && isSettled(stored.isDecided(), policy)) return stored;
        if (stored == null && found.stream().anyMatch(ShardStart::isDecided)) return GroupStart.OLDEST;
        var offsets = found.stream().map(ShardStart::offsets).toList();
        boolean isAllOldest = offsets.stream().allMatch(List::isEmpty);
        var atFound = isAllOldest ? GroupStart.OLDEST : new GroupStart(true, offsets);
        return switch (policy) {
            case OLDEST -> GroupStart.OLDEST;
            case TIME -> atFound;
            case END -> stored == null ? atFound : new GroupStart(true, stored.offsets());
            case UNKNOWN -> new GroupStart(isAllOldest, atFound.offsets());
            case UNSUBSCRIBED, UNKNOWN_TIME -> new GroupStart(false, atFound.offsets());
        };
    }
}
