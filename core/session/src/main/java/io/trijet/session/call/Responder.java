// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.MessageLite;
import java.util.List;

/// Sends responses to the client of one call. Thread-safe. Anything sent after the call has ended is dropped.
public interface Responder {
    /// Sends a message, and leaves the call open.
    void send(MessageLite message);

    /// Sends the last messages, and ends the call. If they cannot all be sent, the call is cancelled.
    void finish(List<? extends MessageLite> messages);

    /// Ends the call with a gRPC error status.
    void abort(Abort code, String why);

    /// Allows the stream's next request to be read. Until then, the client is subject to backpressure.
    void readNext();

    /// Lets other requests use the transport's memory for this one, while the call stays open. The service must
    /// have dropped the request, or count it itself.
    default void releaseRequest() {}
}
