// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.lang.foreign.MemorySegment;
import java.util.List;

/// A client's connection as the broker sees it.
///
/// Thread-safe. Each push is a whole frame, because another thread's may come between two pushes. Frames pushed from
/// one thread are sent in order; frames pushed during one pass of a lane are sent together.
///
/// Compare connections with `equals`, never by identity: each request may have its own wrapper of the connection.
public interface Connection {
    /// Returns the client's address.
    Address remote();

    /// Returns whether the client connected to a port of the VIP channel, which carries neither pulls nor heartbeats.
    default boolean isVipChannel() {
        return false;
    }

    /// Returns the port of this node to which a remoting client connected, or 0 for any other connection.
    default int localPort() {
        return 0;
    }

    /// Sends `bytes`, which may be reused once the call returns. Does nothing on a closed connection.
    void push(MemorySegment bytes);

    /// Sends `head` followed by the parts of `body`. `head` may be reused once the call returns; `body` must stay
    /// valid until `whenDone` runs. The callback runs once, on any thread, even if the connection is closed.
    default void push(MemorySegment head, List<MemorySegment> body, Runnable whenDone) {
        long bodyBytes = body.stream().mapToLong(MemorySegment::byteSize).sum();
        var whole = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + bodyBytes)]);
        var rest = whole.copyFrom(head).asSlice(head.byteSize());
        for (var part : body) rest = rest.copyFrom(part).asSlice(part.byteSize());
        whenDone.run();
        push(whole);
    }

    /// Returns how many more bytes can be pushed without risking that the client is disconnected for unread
    /// responses. Returns 0 if that is unknown, as for a client of another node.
    default long spareBytes() {
        return 0;
    }

    /// Closes the connection and logs the reason. A producer with a send in flight then retries on another broker
    /// name immediately.
    void close(String why);

    /// Reports that the node holds a request of this size until `requestEnded` is called. The transport may stop
    /// reading while many requests are outstanding.
    default void requestBegan(long bytes) {}

    default void requestEnded(long bytes) {}

    /// Runs `whenClosed` on `lane` once the connection is closed, or at once if it is closed already.
    void onClosed(Lane lane, Runnable whenClosed);
}
