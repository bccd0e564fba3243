// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import java.util.ArrayDeque;
import java.util.OptionalLong;

/// The size and start of a topic's newest messages, as many as fit into `maxBytes`.
///
/// Messages are added in log order and removed in chunks, oldest first. A chunk is 1/256 of `maxBytes`, or one record,
/// so this needs little memory for any topic. The newest record always stays. Pure.
final class TopicSize {
    private static final int PIECES = 256;

    /// A chunk of consecutive messages of the topic, starting with the record at `record`.
    private static final class Piece {
        final long record;
        long bytes;

        Piece(long record) {
            this.record = record;
        }
    }

    private final long maxBytes;
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private long bytes;
    private long lastRecord = -1;
    private boolean isTrimmed;

    TopicSize(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    /// Adds a message that is stored in the record at position `record`.
    void add(long record, int messageBytes) {
        var last = pieces.peekLast();
        if (last == null || (record != lastRecord && last.bytes >= maxBytes / PIECES)) {
            last = new Piece(record);
            pieces.add(last);
        }
        lastRecord = record;
        last.bytes += messageBytes;
        bytes += messageBytes;
        while (bytes > maxBytes && pieces.size() > 1) {
            bytes -= pieces.removeFirst().bytes;
            isTrimmed = true;
        }
    }

    /// Removes the chunks that lie entirely below `position`, whose messages were deleted for a reason other than
    /// size.
    void removeBelow(long position) {
        while (pieces.size() > 1 && secondRecord() <= position) bytes -= pieces.removeFirst().bytes;
    }

    private long secondRecord() {
        var each = pieces.iterator();
        each.next();
        return each.next().record;
    }

    /// Returns the position of the oldest record within the size limit, or empty if the limit was never exceeded.
    OptionalLong start() {
        return isTrimmed ? OptionalLong.of(pieces.getFirst().record) : OptionalLong.empty();
    }
}
