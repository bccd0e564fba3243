// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.trijet.environment.Connection;
import io.trijet.protocol.MalformedFrameException;
import java.lang.foreign.MemorySegment;

/// Handles complete client frames, on the loop that owns the connection.
public interface FrameHandler {
    /// Handles one frame. `frame` starts with its length field and is valid only during the call. An invalid frame
    /// is rejected, or the connection is closed if no response can be sent.
    void received(MemorySegment frame, Connection connection) throws MalformedFrameException;
}
