// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

/// Receives the client's events for one call, on the transport's thread.
public interface CallListener {
    /// Called with each request; the listener takes ownership of `bytes`, and from now on charges the call to the
    /// memory budget. A stream's next request is not delivered until `Responder.readNext` is called.
    void request(byte[] bytes);

    /// Called when the client has finished sending requests on a stream.
    void halfClose();

    /// Called when the call ends before the client has received the complete response.
    void cancel();
}
