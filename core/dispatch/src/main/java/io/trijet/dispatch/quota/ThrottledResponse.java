// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Connection;
import io.trijet.protocol.HeapBytes;
import java.lang.foreign.MemorySegment;

/// Delays a client's response until a given time.
final class ThrottledResponse extends QuotaConnection {
    private final ThrottleQueue held;
    private final long untilNanos;

    ThrottledResponse(Connection client, ThrottleQueue held, long untilNanos) {
        super(client);
        this.held = held;
        this.untilNanos = untilNanos;
    }

    @Override
    public void push(MemorySegment bytes) {
        if (untilNanos - held.nowNanos() > 0) {
            var own = HeapBytes.copyOf(bytes);
            if (held.hold(untilNanos, own.byteSize(), () -> client.push(own))) return;
        }
        client.push(bytes);
    }
}
