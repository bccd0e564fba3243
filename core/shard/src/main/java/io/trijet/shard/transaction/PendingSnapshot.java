// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.Consumer;

/// Writes pending transactions as bytes, in steps, and reads them back.
///
/// ```
///  0        8          16            24         28       32
///  ├ record ┼ position ┼ storeMillis ┼ immunity ┼ checks ┤ …
/// ```
final class PendingSnapshot {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int ENTRY_BYTES = 32;

    private final Iterator<PendingTransaction> left;
    private final MemorySegment bytes;
    private long end;

    /// Creates a snapshot writer. `pending` must not change while it is written.
    PendingSnapshot(Collection<PendingTransaction> pending) {
        left = pending.iterator();
        bytes = MemorySegment.ofArray(new byte[Math.multiplyExact(pending.size(), ENTRY_BYTES)]);
    }

    /// Writes up to `count` more transactions. Returns true once all are written.
    boolean writeSome(int count) {
        for (int i = 0; i < count && left.hasNext(); i++) {
            var next = left.next();
            bytes.set(LONG, end, next.record());
            bytes.set(LONG, end + 8, next.position());
            bytes.set(LONG, end + 16, next.storeMillis());
            bytes.set(INT, end + 24, next.immunitySeconds());
            bytes.set(INT, end + 28, next.checks());
            end += ENTRY_BYTES;
        }
        return !left.hasNext();
    }

    MemorySegment bytes() {
        assert end == bytes.byteSize() : "wrote " + end + " bytes of " + bytes.byteSize();
        return bytes;
    }

    /// Decodes the transactions and passes them to `each`. Due times are not stored, and are set to 0.
    static void read(MemorySegment bytes, Consumer<PendingTransaction> each) {
        for (long at = 0; at < bytes.byteSize(); at += ENTRY_BYTES) {
            each.accept(new PendingTransaction(
                    bytes.get(LONG, at),
                    bytes.get(LONG, at + 8),
                    bytes.get(LONG, at + 16),
                    bytes.get(INT, at + 24),
                    bytes.get(INT, at + 28),
                    0,
                    CheckTurns.NONE,
                    PendingTransaction.UNKNOWN_TOPIC));
        }
    }
}
