// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

/// Receives the client's events for one call. Thread-safe.
public interface CallListener {
    /// One request, which the listener keeps. The next one of a stream waits for `Responder.readNext`.
    void request(byte[] bytes);

    /// The client of a stream sends no more requests.
    void halfClose();

    /// The call has ended before the client had its whole answer.
    void cancel();
}
