// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.simulation.checker.DeliveryLedger;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The producing application of an `ApplicationScenario`. It sends each message once, and enters it in every
/// subscriber's ledger if it is acknowledged. Its transactions' outcomes outlive its processes.
final class Publisher {
    private static final String GROUP = "publishers";

    /// An acknowledged message. `queueOffset` is meaningful only for a plain one.
    record Published(String id, QueueId queue, long queueOffset) {}

    private final List<DeliveryLedger> ledgers;
    private final Situations situations;
    private final List<Published> acknowledged = new ArrayList<>();
    private final Map<String, Boolean> isCommitted = new HashMap<>();
    private Optional<ClientProcess> process = Optional.empty();
    private int sentCount;

    Publisher(List<DeliveryLedger> ledgers, Situations situations) {
        this.ledgers = ledgers;
        this.situations = situations;
    }

    static List<String> ids(List<Published> messages) {
        return messages.stream().map(Published::id).toList();
    }

    static MessageProperties delayedBy(long millis) {
        return MessageProperties.of(PropertyNames.TIMER_DELAY_MILLIS, Long.toString(millis));
    }

    void start(ClientProcess started) {
        process = Optional.of(started);
        answerChecks(started, isCommitted);
    }

    /// Starts another service's producer in the same producer group, which knows none of the transactions.
    static void startStranger(ClientProcess stranger) {
        answerChecks(stranger, Map.of());
    }

    ClientProcess process() {
        return process.orElseThrow();
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    /// Returns the acknowledged messages, skipping the first `count`.
    List<Published> since(int count) {
        return List.copyOf(acknowledged.subList(count, acknowledged.size()));
    }

    /// Sends one message whose id starts with `prefix`.
    void send(QueueId queue, String prefix, int bytes, MessageProperties properties, Consumer<Boolean> isAcknowledged) {
        var id = nextId(prefix, queue);
        process().request(queue.broker(), ClientRequests.send(queue, id, bytes, properties), response -> {
            if (ClientProcess.isSuccess(response)) enter(id, queue, response.orElseThrow());
            isAcknowledged.accept(ClientProcess.isSuccess(response));
        });
    }

    /// Sends a half message and decides its transaction. The broker learns the outcome only through a transaction
    /// check.
    void transact(QueueId queue, boolean commits, Consumer<Boolean> isAcknowledged) {
        var id = nextId("transaction", queue);
        var half = MessageProperties.of(PropertyNames.TRANSACTION_PREPARED, "true")
                .with(PropertyNames.PRODUCER_GROUP, GROUP);
        process().request(queue.broker(), ClientRequests.send(queue, id, 8, half), response -> {
            boolean isStored = ClientProcess.isSuccess(response);
            isCommitted.put(id, commits && isStored);
            if (commits && isStored) enter(id, queue, response.orElseThrow());
            else ledgers.forEach(ledger -> ledger.rolledBack(id));
            isAcknowledged.accept(isStored);
        });
    }

    private String nextId(String prefix, QueueId queue) {
        return prefix + "-" + sentCount++ + "@" + queue;
    }

    private void enter(String id, QueueId queue, Frame response) {
        acknowledged.add(new Published(id, queue, SimulatedConsumer.number(response, "queueOffset")));
        ledgers.forEach(ledger -> ledger.acknowledged(id));
        situations.met(Situation.SEND_ACKNOWLEDGED);
    }

    private static void answerChecks(ClientProcess producer, Map<String, Boolean> isCommitted) {
        producer.register(List.of(GROUP), List.of(), check -> {
            if (check.code() != RequestCode.CHECK_TRANSACTION_STATE) return;
            var id = String.valueOf(check.fields().get("msgId"));
            var shard = String.valueOf(check.fields().get("bname"));
            int outcome = Optional.ofNullable(isCommitted.get(id))
                    .map(commits -> commits ? MessageSysFlag.TRANSACTION_COMMIT : MessageSysFlag.TRANSACTION_ROLLBACK)
                    .orElse(0);
            producer.sendOneWay(
                    shard,
                    RequestCode.END_TRANSACTION,
                    Fields.builder()
                            .add("bname", shard)
                            .add("producerGroup", GROUP)
                            .add("tranStateTableOffset", SimulatedConsumer.number(check, "tranStateTableOffset"))
                            .add("commitLogOffset", SimulatedConsumer.number(check, "commitLogOffset"))
                            .add("commitOrRollback", outcome)
                            .add("fromTransactionCheck", true)
                            .add("msgId", id));
        });
    }
}
