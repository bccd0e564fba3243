// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.request.ValueConnection;
import java.util.function.Consumer;

/// A version 5 client as the registry sees it. It is not a socket: it has any number of connections, and receives
/// commands on a stream if it has one. Thread-safe.
public interface SessionConnection extends ValueConnection {
    /// What became of a command to the client.
    sealed interface Reply {
        /// `text` is what the client reports, if the command asks for any.
        record Done(String text) implements Reply {}

        /// The consumer's listener has failed the message.
        record NotConsumed() implements Reply {}

        /// The client has not carried it out, or has not responded. `code` is a `ResponseCode`.
        record Rejected(int code, String why) implements Reply {}
    }

    /// When the client first called this node.
    long startedMillis();

    /// Has the consumer's listener consume a message once more, which changes nothing in its group. The message's bytes
    /// are the callee's. `then` is called once, on any thread.
    void consume(StoredMessage message, Consumer<Reply> then);

    /// Asks for the stack traces of the client's threads. `then` is called once, on any thread.
    void threadStacks(Consumer<Reply> then);

    /// Asks the producer for the outcome of a transaction. The half message's bytes are the callee's.
    void check(String brokerName, StoredMessage half);

    /// The registry has dropped the client, because nothing came from it for `client-expiry`.
    void expired();
}
