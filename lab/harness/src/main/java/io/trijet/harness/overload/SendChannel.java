// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.io.Closeable;
import java.io.IOException;

/// A producer or a connection, used by one thread during one round. It reports each send's outcome to that round.
interface SendChannel extends Closeable {
    /// Opens a channel for each round, and again when it has failed.
    interface Source {
        SendChannel open(OfferRound round) throws IOException;
    }

    /// Blocks while the broker or the client applies backpressure. The timeout counts from `startNanos`.
    void send(int number, long startNanos) throws IOException, InterruptedException;

    /// Writes what is buffered.
    default void flush() throws IOException {}

    /// Any thread may call this.
    @Override
    default void close() throws IOException {}
}
