// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.shard.state.BrokerState;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.OptionalLong;

/// A consumer group's progress in one queue that holds the messages of `range`. Pure. Popped messages lie below the
/// offset, and are counted from their deliveries. So do those that the group's filter has passed.
public record QueueAccount(OptionalLong offset, OptionalLong watermark, QueueRange range) {
    public static QueueAccount of(BrokerState state, String group, QueueKey queue, QueueRange range) {
        return new QueueAccount(state.owedFrom(group, queue), state.dropTable().watermark(group, queue), range);
    }

    /// Returns the number of messages from the group's offset on, including those that retention has deleted. For a
    /// group without an offset, counts all stored messages.
    public long lag() {
        return Math.max(0, range.maxOffset() - offset.orElse(range.minOffset()));
    }

    /// Returns the number of unread messages that are still stored.
    long unread() {
        return unreadBelow(range.maxOffset());
    }

    long unreadBelow(long end) {
        return Math.max(0, end - Math.max(offset.orElse(0), range.minOffset()));
    }

    boolean isTracked() {
        return offset.isPresent() || watermark.isPresent();
    }

    /// Returns the offset below which every message is accounted for: it was consumed, popped or counted as
    /// dropped, or it predates the group's starting point.
    long settledEnd() {
        return isTracked() ? Math.max(offset.orElse(0), watermark.orElse(0)) : range.minOffset();
    }

    /// Returns the number of messages below `end` that were deleted before the group consumed them, and are not yet
    /// counted as dropped.
    long expiredBelow(long end) {
        return Math.max(0, Math.min(end, range.minOffset()) - settledEnd());
    }
}
