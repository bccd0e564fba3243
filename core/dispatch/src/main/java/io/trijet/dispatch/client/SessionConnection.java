// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.request.ValueConnection;
import java.util.function.Consumer;

/// A version 5 client as the registry sees it. It is not a socket: it has any number of connections, and receives
/// commands on a stream if it has one. Thread-safe.
public interface SessionConnection extends ValueConnection {
    /// The outcome of a command sent to the client.
    sealed interface Reply {
        /// The command succeeded. `text` is the client's output, if the command produces any.
        record Done(String text) implements Reply {}

        /// The consumer's listener failed to consume the message.
        record NotConsumed() implements Reply {}

        /// The client did not execute the command, or did not respond. `code` is a `ResponseCode`.
        record Rejected(int code, String why) implements Reply {}
    }

    /// Returns the time of the client's first call to this node.
    long startedMillis();

    /// Asks the consumer to consume a message again, without affecting its group. Takes ownership of the message's
    /// bytes. `then` is called once, on any thread.
    void consume(StoredMessage message, Consumer<Reply> then);

    /// Asks for the stack traces of the client's threads. `then` is called once, on any thread.
    void threadStacks(Consumer<Reply> then);

    /// Asks the producer for the outcome of a transaction. Takes ownership of the half message's bytes.
    void check(String brokerName, StoredMessage half);

    /// Called when the registry has removed the client because it was silent for `client-expiry`.
    void expired();
}
