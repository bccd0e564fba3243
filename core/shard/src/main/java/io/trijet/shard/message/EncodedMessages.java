// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.WireHost;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The messages of one record, encoded in several steps before their append. Only their offsets and store time are
/// still missing, so that the append does little more than copy them.
///
/// Owned by the shard's lane.
public final class EncodedMessages {
    private final WireHost storeHost;
    private final int maxBytes;
    private final List<byte[]> chunks = new ArrayList<>();
    private int count;
    private long bytes;

    EncodedMessages(WireHost storeHost, int maxBytes) {
        this.storeHost = storeHost;
        this.maxBytes = maxBytes;
    }

    /// Adds the messages. Those that exceed the size of a record are only counted, because they cannot be appended.
    public void add(List<MessageDraft> drafts) {
        long addedBytes = 0;
        for (var draft : drafts) addedBytes += MessageCodec.size(draft, storeHost);
        count += drafts.size();
        bytes += addedBytes;
        if (bytes > maxBytes) return;
        var chunk = ByteBuffer.allocate((int) addedBytes);
        for (var draft : drafts) MessageCodec.encode(chunk, draft, 0, 0, 0, storeHost);
        chunks.add(chunk.array());
    }

    public int count() {
        return count;
    }

    /// Returns the size of the messages in the log.
    public long bytes() {
        return bytes;
    }

    public long heapBytes() {
        return Math.min(bytes, maxBytes);
    }

    void copyTo(ByteBuffer target) {
        assert bytes <= maxBytes : bytes + " bytes exceed a record";
        chunks.forEach(target::put);
    }
}
