// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;

/// Accounts for the memory of the member network, across all members and lanes. Thread-safe.
///
/// Socket buffers count in the share `MEMBERS`. Messages copied between event loops are on the heap. They count in
/// `REQUESTS`, which leaves less for clients, but have their own bound, so that clients cannot stop replication. A
/// message that does not fit is dropped, like one above the limits of its link or lane.
final class MemberMemory {
    /// The size up to which a message is never dropped for lack of memory. It covers heartbeats, votes and
    /// acknowledgements.
    private static final int SMALL_BYTES = 1 << 10;
    /// The number of bytes that a link may always queue, so that slow members do not block the others.
    private static final int FAIR_BYTES = 1 << 20;
    private static final int HEAP_PER_COPIED_BYTE = 8;

    private final MemoryAccount buffers;
    private final MemoryAccount copies;
    private final long maxCopiedBytes;

    MemberMemory(MemoryBudget budget) {
        buffers = budget.open(MemoryHolder.MEMBER_BUFFERS);
        copies = budget.open(MemoryHolder.MEMBER_MESSAGES);
        maxCopiedBytes = budget.heapBytes() / HEAP_PER_COPIED_BYTE;
    }

    boolean mayQueue(long bytes, long queuedBytes) {
        return bytes <= SMALL_BYTES || queuedBytes < FAIR_BYTES || buffers.hasRoom(bytes);
    }

    /// Records a change in the size of the socket buffers; negative if they shrank.
    void addBuffers(long bytes) {
        if (bytes != 0) buffers.reserve(bytes);
    }

    boolean mayCopy(long bytes) {
        return bytes <= SMALL_BYTES || copies.heldBytes() < maxCopiedBytes;
    }

    /// Records a change in the total size of the messages copied between loops; negative on release.
    void addCopies(long bytes) {
        copies.reserve(bytes);
    }
}
