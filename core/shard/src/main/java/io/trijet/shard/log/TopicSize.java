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

    /// Consecutive messages of the topic, from the record at `record` on.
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
    private boolean isCut;

    TopicSize(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    /// Adds a message of the record at this position.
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
            isCut = true;
        }
    }

    /// Messages in records below `position` are gone for another reason. A piece leaves once all of its are.
    void leaveBelow(long position) {
        while (pieces.size() > 1 && secondRecord() <= position) bytes -= pieces.removeFirst().bytes;
    }

    private long secondRecord() {
        var each = pieces.iterator();
        each.next();
        return each.next().record;
    }

    /// The first record that has messages which fit; empty if none had to leave.
    OptionalLong start() {
        return isCut ? OptionalLong.of(pieces.getFirst().record) : OptionalLong.empty();
    }
}
