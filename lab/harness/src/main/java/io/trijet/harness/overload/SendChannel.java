// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.io.Closeable;
import java.io.IOException;

/// A producer or a connection, used by one thread during one round. It reports each send's outcome to that round.
interface SendChannel extends Closeable {
    /// A factory that opens a channel for each load step, and a new one after a failure.
    interface Source {
        SendChannel open(OfferRound round) throws IOException;
    }

    /// Sends one message, blocking while the broker or the client applies backpressure. The timeout counts from
    /// `startNanos`.
    void send(int number, long startNanos) throws IOException, InterruptedException;

    /// Writes any buffered sends.
    default void flush() throws IOException {}

    /// Closes the channel. May be called from any thread.
    @Override
    default void close() throws IOException {}
}
