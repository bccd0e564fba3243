// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;

/// Sizes the reads from client sockets as Netty does, but keeps them tiny while the buffers exceed their limit. One
/// pass of a loop could otherwise read a mebibyte from each of thousands of sockets before it frees anything.
///
/// Netty's interface still declares a deprecated kind of handle.
@SuppressWarnings("deprecation")
final class ThrottledReads implements RecvByteBufAllocator {
    private static final int READS_PER_PASS = 16;
    private static final int THROTTLED_BYTES = 256;

    private final RecvByteBufAllocator usual = new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_PER_PASS);
    private final BooleanSupplier isThrottled;

    ThrottledReads(BooleanSupplier isThrottled) {
        this.isThrottled = isThrottled;
    }

    @Override
    public RecvByteBufAllocator.Handle newHandle() {
        return new OfSocket();
    }

    private final class OfSocket extends DelegatingHandle implements ExtendedHandle {
        OfSocket() {
            super(usual.newHandle());
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator pool) {
            return isThrottled.getAsBoolean() ? pool.ioBuffer(THROTTLED_BYTES) : super.allocate(pool);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return ((ExtendedHandle) delegate()).continueReading(mayHaveMore);
        }
    }
}
