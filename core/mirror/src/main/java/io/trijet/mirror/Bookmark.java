// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.message.StoredMessage;

/// How far a source queue is copied, with the evidence for it. Pure.
///
/// The destination has all before `nextOffset` as long as it has the `anchors`, and the source's message before that
/// offset is the one that was stored at `lastMillis`.
record Bookmark(long nextOffset, long lastMillis, Anchors anchors) {
    private static final long NO_MESSAGE = -1;

    /// Returns the initial mirroring progress for a source queue that has no message before `begin`.
    static Bookmark at(long begin) {
        return new Bookmark(begin, NO_MESSAGE, Anchors.NONE);
    }

    /// Returns this bookmark advanced to `offset`, across a range in which the source has no messages.
    Bookmark skippedTo(long offset) {
        return offset > nextOffset ? new Bookmark(offset, NO_MESSAGE, anchors) : this;
    }

    Bookmark after(StoredMessage message) {
        return new Bookmark(message.queueOffset() + 1, message.storeTimestamp(), anchors);
    }

    Bookmark with(Anchors others) {
        return new Bookmark(nextOffset, lastMillis, others);
    }
}
