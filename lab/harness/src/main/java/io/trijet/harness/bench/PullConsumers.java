// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.Frame;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Consumers that each pull one queue over their own connection, in a loop until this is closed. Thread-safe.
final class PullConsumers implements AutoCloseable {
    private static final Duration ANSWERED_WITHIN = Pull.LONG_POLL_TIMEOUT.plusSeconds(15);

    private final ConcurrentLinkedQueue<RemotingClient> clients = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    /// Receives each response, and returns the offset for the next pull.
    interface Listener {
        long next(Frame answer, long offset);
    }

    /// Opens a connection for one consumer.
    RemotingClient connect(Address leader) throws IOException {
        var client = OwnCredentials.connect(leader, ANSWERED_WITHIN);
        clients.add(client);
        return client;
    }

    /// Starts a consumer thread that pulls in a loop, beginning at `offset`, and passes each response to
    /// `listener`.
    void start(RemotingClient client, Pull pull, long offset, Duration longPollTimeout, Listener listener) {
        Thread.ofVirtual().name("pulls-" + pull.queue()).start(() -> {
            try {
                for (long at = offset; !isClosed; ) at = listener.next(pull.ask(client, at, longPollTimeout), at);
            } catch (IOException e) {
                if (!isClosed) errors.add(pull + ": " + e.getMessage());
            }
        });
    }

    /// Returns the errors of the consumers that stopped prematurely.
    List<String> errors() {
        return List.copyOf(errors);
    }

    @Override
    public void close() {
        isClosed = true;
        for (var client : clients) Quietly.close(client);
    }
}
