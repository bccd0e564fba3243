// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.grpc.wire.SendResultEntry;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.grpc.wire.TransactionResolution;
import io.trijet.session.call.Times;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// A version 5 application whose messages wait at the broker: transactions, and delayed messages that it may recall.
///
/// A transactional message must be delivered once it is committed, and not before. A delayed message must be delivered
/// unless a recall was attempted, and must not be delivered once a recall has succeeded.
final class GrpcPayments {
    private static final long DELAY_MILLIS = 20_000;

    private final GrpcClient client;
    private final Consumer<String> whenOwed;
    private final Map<String, TransactionResolution> decided = new HashMap<>();
    private final Set<String> withheld = new HashSet<>();
    private int sent;
    private boolean isStopping;
    private boolean hasStopped;

    /// Creates the application. `whenOwed` is called with the id of each message that consumers must receive.
    GrpcPayments(GrpcClient client, Consumer<String> whenOwed) {
        this.client = client;
        this.whenOwed = whenOwed;
    }

    /// Starts sending. If `hasWrongClocks`, sends no delayed messages, because their due times would be unknown.
    void start(boolean hasWrongClocks) {
        answerChecksAt(client);
        next(hasWrongClocks);
    }

    /// Registers a client to respond to transaction checks. Every instance of the application knows all decisions.
    void answerChecksAt(GrpcClient instance) {
        var settings = Settings.newBuilder().setClientType(ClientType.PRODUCER);
        settings.getPublishingBuilder().addTopics(GrpcConsumer.named(SimulatedGrpcLoad.TOPIC));
        instance.register(settings.build(), command -> check(instance, command));
    }

    void stop() {
        isStopping = true;
    }

    boolean hasStopped() {
        return hasStopped;
    }

    /// Returns true if the message must not be delivered at this time.
    boolean isWithheld(String id) {
        return withheld.contains(id);
    }

    private void next(boolean hasWrongClocks) {
        hasStopped = isStopping;
        if (isStopping) return;
        var id = "v5-payment-" + sent++;
        Runnable then = () -> client.after(client.chance.nextLong(2 * RunPlan.SECOND), () -> next(hasWrongClocks));
        if (hasWrongClocks || client.chance.nextBoolean()) transact(id, then);
        else delay(id, then);
    }

    /// Sends the message once, and passes its result to `whenEnded`, or empty if it was not acknowledged.
    private void send(Message message, Consumer<Optional<SendResultEntry>> whenEnded) {
        client.call(
                SendMessageRequest.newBuilder().addMessages(message).build(),
                answer -> whenEnded.accept(
                        answer.is(Code.OK)
                                ? Optional.of(
                                        ((SendMessageResponse) answer.parts().getFirst()).getEntries(0))
                                : Optional.empty()));
    }

    /// Sends a transactional message and decides its outcome. Half of the decisions are reported only in response
    /// to the broker's transaction check.
    private void transact(String id, Runnable then) {
        withheld.add(id);
        send(
                GrpcProducer.message(
                        SimulatedGrpcLoad.TOPIC, id, system -> system.setMessageType(MessageType.TRANSACTION)),
                entry -> {
                    boolean commits = entry.isPresent() && client.chance.nextInt(3) > 0;
                    decided.put(id, commits ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK);
                    if (commits) {
                        withheld.remove(id);
                        whenOwed.accept(id);
                    }
                    if (entry.isPresent() && client.chance.nextBoolean())
                        end(client, id, entry.get().getTransactionId());
                    then.run();
                });
    }

    private void check(GrpcClient instance, TelemetryCommand command) {
        if (!command.hasRecoverOrphanedTransactionCommand()) return;
        var check = command.getRecoverOrphanedTransactionCommand();
        var id = check.getMessage().getSystemProperties().getMessageId();
        client.cluster.situations().met(Situation.VERSION_5_TRANSACTION_CHECKED);
        if (decided.containsKey(id)) end(instance, id, check.getTransactionId());
    }

    private void end(GrpcClient instance, String id, String transactionId) {
        var request = EndTransactionRequest.newBuilder()
                .setTopic(GrpcConsumer.named(SimulatedGrpcLoad.TOPIC))
                .setMessageId(id)
                .setTransactionId(transactionId)
                .setResolution(decided.get(id));
        instance.call(request.build(), _ -> {});
    }

    private void delay(String id, Runnable then) {
        var due = Times.point(
                client.cluster.members().getFirst().machine().clock().wallMillis() + DELAY_MILLIS);
        send(GrpcProducer.message(SimulatedGrpcLoad.TOPIC, id, system -> system.setDeliveryTimestamp(due)), entry -> {
            if (entry.isPresent() && client.chance.nextBoolean())
                recall(id, entry.get().getRecallHandle());
            else if (entry.isPresent()) whenOwed.accept(id);
            then.run();
        });
    }

    private void recall(String id, String handle) {
        var request = RecallMessageRequest.newBuilder()
                .setTopic(GrpcConsumer.named(SimulatedGrpcLoad.TOPIC))
                .setRecallHandle(handle);
        client.call(request.build(), answer -> {
            if (!answer.is(Code.OK)) return;
            withheld.add(id);
            client.cluster.situations().met(Situation.VERSION_5_RECALLED);
        });
    }
}
