// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;

/// The memory of the member network, over all members and lanes. Thread-safe.
///
/// Socket buffers count in the share `MEMBERS`. Copies on their way between event loops are on the heap: they count in
/// `REQUESTS`, so that clients give way, but have their own bound, so that clients cannot stop replication. A message
/// that does not fit is dropped, like one above the limits of its link or lane.
final class MemberMemory {
    /// Heartbeats, votes and acknowledgements are smaller, and are never dropped for the budget.
    private static final int SMALL_BYTES = 1 << 10;
    /// A link may always queue this much, so that slow members do not stop the others.
    private static final int FAIR_BYTES = 1 << 20;
    private static final int HEAP_PER_COPIED_BYTE = 8;

    private final MemoryAccount buffers;
    private final MemoryAccount copies;
    private final long maxCopiedBytes;

    MemberMemory(MemoryBudget budget) {
        buffers = budget.open(MemoryShare.MEMBERS);
        copies = budget.open(MemoryShare.REQUESTS);
        maxCopiedBytes = budget.heapBytes() / HEAP_PER_COPIED_BYTE;
    }

    boolean mayQueue(long bytes, long queuedBytes) {
        return bytes <= SMALL_BYTES || queuedBytes < FAIR_BYTES || buffers.hasRoom(bytes);
    }

    /// The socket buffers grew, or shrank (negative).
    void addBuffers(long bytes) {
        if (bytes != 0) buffers.reserve(bytes);
    }

    boolean mayCopy(long bytes) {
        return bytes <= SMALL_BYTES || copies.heldBytes() < maxCopiedBytes;
    }

    /// The copies grew, or shrank (negative).
    void addCopies(long bytes) {
        copies.reserve(bytes);
    }
}
