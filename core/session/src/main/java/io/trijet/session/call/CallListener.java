// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

/// Takes what the client of one call does. Any thread.
public interface CallListener {
    /// One request, which the listener keeps. The next one of a stream waits for `Responder.readNext`.
    void request(byte[] bytes);

    /// The client of a stream sends no more requests.
    void halfClose();

    /// The call has ended before the client had its whole answer.
    void cancel();
}
