// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.function.LongConsumer;

/// Reports the changes in the size of one buffer. Owned by the buffer's loop.
///
/// A buffer is counted at its capacity, because a single unread byte retains all of it.
public final class BufferGauge {
    private final LongConsumer changes;
    private long bytes;

    public BufferGauge(LongConsumer changes) {
        this.changes = changes;
    }

    /// Records the buffer's capacity or, for a slice, the capacity of the underlying buffer that it retains.
    public void set(ByteBuf buffer) {
        set(Objects.requireNonNullElse(buffer.unwrap(), buffer).capacity());
    }

    public void set(long capacity) {
        long grown = capacity - bytes;
        bytes = capacity;
        if (grown != 0) changes.accept(grown);
    }
}
