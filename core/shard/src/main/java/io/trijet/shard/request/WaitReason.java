// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.ResponseCode;

/// What a poll waits for. That decides which account of its shard's `WaitingRoom` it is charged to, and how it is
/// rejected if that account has no room.
public enum WaitReason {
    /// New messages, or the next step of a search for them.
    MESSAGES(MemoryHolder.WAITING_POLLS, ResponseCode.POLLING_FULL),
    /// A load into the page cache, which long polls must not crowd out.
    COLD_MESSAGES(MemoryHolder.CONSUMER_LOADS, ResponseCode.POLLING_FULL),
    /// A quorum, before a pull is moved to another offset.
    OFFSET_MOVE(MemoryHolder.MOVING_PULLS, ResponseCode.SYSTEM_BUSY),
    /// The start offsets of a pop's group, or the commit of its deliveries.
    POP_COMMIT(MemoryHolder.UNCOMMITTED_POPS, ResponseCode.SYSTEM_BUSY);

    final MemoryHolder holder;
    final int rejectionCode;

    WaitReason(MemoryHolder holder, int rejectionCode) {
        this.holder = holder;
        this.rejectionCode = rejectionCode;
    }
}
