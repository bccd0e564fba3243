// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.trijet.environment.Connection;
import io.trijet.protocol.MalformedFrameException;
import java.lang.foreign.MemorySegment;

/// Handles whole frames of clients, on the loop that owns the connection.
public interface FrameHandler {
    /// `frame` begins with its length field and is valid during the call only. An invalid one is refused, or
    /// the connection is closed if the sender cannot be answered.
    void received(MemorySegment frame, Connection connection) throws MalformedFrameException;
}
