// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Connection;
import io.trijet.protocol.FrameHead;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// Counts the messages that a client receives.
final class CountedResponse extends QuotaConnection {
    /// Called for each part of a response that is sent.
    interface Counter {
        void count(long messages, long bytes);
    }

    private final Counter counter;

    CountedResponse(Connection client, Counter counter) {
        super(client);
        this.counter = counter;
    }

    @Override
    public void push(MemorySegment bytes) {
        count(bytes.asSlice(FrameHead.bytes(bytes)));
        client.push(bytes);
    }

    @Override
    public void push(MemorySegment head, List<MemorySegment> body, Runnable whenDone) {
        body.forEach(this::count);
        client.push(head, body, whenDone);
    }

    private void count(MemorySegment messages) {
        counter.count(MessageCounts.count(messages), messages.byteSize());
    }
}
