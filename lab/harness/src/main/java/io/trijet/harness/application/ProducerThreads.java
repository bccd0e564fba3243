// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The threads of one producer. Each sends a message until it is acknowledged, as an application must to keep its
/// order, and then pauses. Thread-safe.
final class ProducerThreads {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final ApplicationContext context;
    private final ClientRole role;
    private final Client client;
    private final String run = SentMessageId.newRun();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopped;

    /// One attempt to send a message with a client library.
    interface Client {
        LedgerEntry.Ack send(PlannedMessage message) throws Exception;
    }

    private ProducerThreads(ApplicationContext context, ClientRole role, Client client) {
        this.context = context;
        this.role = role;
        this.client = client;
    }

    /// Starts the threads. Closing the result waits for their last messages, and then closes `producer`, unless it must
    /// still answer the checks of its transactions.
    static AutoCloseable start(ApplicationContext context, ClientRole role, Client client, AutoCloseable producer) {
        var all = new ProducerThreads(context, role, client);
        for (int i = 0; i < role.threadCount(); i++) {
            int stream = i;
            all.threads.add(Thread.ofPlatform().name(role.name()).start(() -> all.sendAll(stream)));
        }
        return () -> {
            all.isStopped = true;
            for (var thread : all.threads) thread.join();
            if (role.kind() != ClientKind.TRANSACTION_PRODUCER) producer.close();
        };
    }

    private void sendAll(int stream) {
        try {
            Thread.sleep(role.pause().multipliedBy(stream).dividedBy(role.threadCount()));
            for (int sequence = 0; !isStopped; sequence++) {
                var message = PlannedMessage.of(role, new SentMessageId(run, stream, sequence), context.isCalm());
                while (!send(message)) Thread.sleep(RETRY_PAUSE);
                Thread.sleep(role.pause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean send(PlannedMessage message) {
        long delayMicros = TimeUnit.MICROSECONDS.convert(message.delay());
        context.record(new LedgerEntry.Attempt(
                LedgerEntry.nowMicros(), role.name(), message.id().toString(), message.tag(), delayMicros));
        try {
            context.record(client.send(message));
            return true;
        } catch (Exception e) { // Each library has its own exceptions, some of them unchecked.
            context.record(new LedgerEntry.SendError(LedgerEntry.nowMicros(), role.name(), e.toString()));
            return false;
        }
    }
}
