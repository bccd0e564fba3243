// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.trijet.environment.Connection;
import io.trijet.environment.Meter;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.FrameHead;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import java.lang.foreign.MemorySegment;

/// Rejects individual invalid frames with an error response, so that other requests on the connection continue.
///
/// Owned by the connection's loop.
final class FrameRejections {
    private final Meter meter;
    private final RejectionLog log;

    FrameRejections(Meter meter, RejectionLog log) {
        this.meter = meter;
        this.log = log;
    }

    /// Responds to an invalid frame with an error; only the frame's header is needed. Frames that expect no
    /// response are just dropped. Returns false if the header is unreadable, in which case the caller must close
    /// the connection.
    boolean reject(MemorySegment frame, String why, Connection connection) {
        var head = FrameHead.read(frame);
        if (head.isEmpty()) return false;
        meter.add(ServerMetric.CLIENT_FRAMES_REFUSED, 1);
        log.rejected(
                "client frame rejected",
                connection.remote(),
                "code=" + head.get().code() + " " + why);
        if (!head.get().isResponse() && !head.get().isOneWay()) answer(head.get(), why, connection);
        return true;
    }

    private static void answer(Frame head, String why, Connection connection) {
        connection.push(FrameCodec.encodeResponse(head, FrameHead.rejection(head, why)));
    }
}
