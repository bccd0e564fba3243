// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.Message;
import io.trijet.simulation.checker.GroupLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The process of a version 5 consumer with its listener, which is fast, slow or failing. An ordered consumer
/// dead-letters some of its failed messages itself, as official clients do after the last retry.
final class GrpcWorker {
    /// The maximum processing time of a slow listener. It exceeds a push consumer's initial invisible time.
    private static final long SLOW_NANOS = 30 * RunPlan.SECOND;

    final GrpcConsumer consumer;
    private final GroupLedger ledger;
    private final Consumer<Message> inspect;
    /// The ids of messages for which an acknowledgement was sent, except those rejected for an invalid receipt
    /// handle.
    private final Set<String> acknowledging = new TreeSet<>();

    private boolean isFinishing;

    /// Creates a worker that passes each delivered message to `inspect`.
    GrpcWorker(
            GrpcClient client,
            GrpcConsumer.Source source,
            GroupLedger ledger,
            Consumer<Message> inspect,
            Consumer<String> violated) {
        this.ledger = ledger;
        this.inspect = inspect;
        consumer = new GrpcConsumer(client, source, (_, messages) -> consume(messages, source.isPush()), violated);
    }

    /// Makes the worker acknowledge all further messages immediately.
    void finish() {
        isFinishing = true;
    }

    /// Kills the process. Acknowledgements in flight count as accepted, because their outcome will never be known.
    void kill() {
        consumer.client.kill();
        acknowledging.forEach(ledger::acknowledged);
        consumer.client.cluster.situations().met(Situation.VERSION_5_CONSUMER_KILLED);
    }

    private void consume(List<Message> messages, boolean isPush) {
        var client = consumer.client;
        client.cluster.situations().met(Situation.VERSION_5_RECEIVED, messages.size());
        ledger.delivered(messages.stream().map(SimulatedGrpcLoad::delivery).toList());
        var quick = new ArrayList<Message>();
        for (var message : messages) {
            inspect.accept(message);
            int habit = isFinishing ? -1 : client.chance.nextInt(20);
            if (habit == 0) consumer.fail(message, 1_000);
            else if (habit == 1 && isPush)
                client.after(client.chance.nextLong(SLOW_NANOS), () -> acknowledge(List.of(message)));
            else if (habit == 2 && ledger.isOrdered()) {
                ledger.givingUp(SimulatedGrpcLoad.delivery(message));
                consumer.deadLetter(message);
            } else quick.add(message);
        }
        if (!quick.isEmpty()) acknowledge(quick);
    }

    private void acknowledge(List<Message> messages) {
        for (var message : messages) {
            ledger.acknowledging(SimulatedGrpcLoad.delivery(message));
            acknowledging.add(idOf(message));
        }
        consumer.acknowledge(
                messages,
                accepted -> accepted.forEach(message -> ledger.acknowledged(idOf(message))),
                spent -> acknowledging.remove(idOf(spent)));
    }

    private static String idOf(Message message) {
        return message.getSystemProperties().getMessageId();
    }
}
