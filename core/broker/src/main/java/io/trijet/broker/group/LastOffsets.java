// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import java.util.LinkedHashMap;

/// The offset that each host was last given for a group and a queue. Owned by the shard's lane.
///
/// A periodic job that stores its own offsets has a new connection in each run, and never pulls long enough to be
/// validated. Without this it would repeat the same messages in every run.
final class LastOffsets {
    private static final long ENTRY_BYTES = 144;

    private record Last(long queueOffset, long nanos) {}

    private final Clock clock;
    /// The last offset returned for each host, group and queue, least recently served first.
    private final LinkedHashMap<StaleOffsets.Reader, Last> byHost = new LinkedHashMap<>();

    LastOffsets(Clock clock) {
        this.clock = clock;
    }

    /// Records the offset returned to a reader, and evicts the least recently served entry if there are more than
    /// `maxCount`.
    void recordReturned(StaleOffsets.Reader reader, long queueOffset, int maxCount) {
        byHost.putLast(withoutPort(reader), new Last(queueOffset, clock.nanos()));
        if (byHost.size() > maxCount) byHost.pollFirstEntry();
    }

    /// Returns true if the consumer is resuming exactly where its host stopped pulling, as a periodic job does. The
    /// host must have been idle for some minutes. Otherwise another consumer on that host might just be passing
    /// this offset by coincidence.
    boolean stoppedAt(StaleOffsets.Reader reader, long queueOffset) {
        var last = byHost.get(withoutPort(reader));
        return last != null
                && last.queueOffset == queueOffset
                && clock.nanos() - last.nanos > ValidatedConsumers.PAUSE_NANOS;
    }

    long bytes() {
        return ENTRY_BYTES * byHost.size();
    }

    void clear() {
        byHost.clear();
    }

    private static StaleOffsets.Reader withoutPort(StaleOffsets.Reader reader) {
        return new StaleOffsets.Reader(new Address(reader.client().host(), 0), reader.group(), reader.queue());
    }
}
