// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.DeferredMessage;
import io.trijet.harness.evidence.DeferredMessage.Fate;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import io.trijet.tools.wire.OwnCredentials;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/// An application that sends transactional messages ("orders") and delayed messages ("reminders") with the official
/// client, and records the expected outcome of each.
///
/// Of every six orders, three are committed, one is rolled back, and two are left to the broker's transaction check,
/// which commits one of them. An order whose send was not acknowledged is rolled back. Plain messages ("offers") are
/// sent between the reminders, and the filter `WANTED` must exclude them.
public final class OrderApplication implements AutoCloseable {
    /// The consumer's SQL92 filter. It accepts the transactional and delayed messages, and excludes the plain
    /// messages that are sent only to test filtering.
    public static final String WANTED =
            "(kind IN ('order', 'reminder') AND NOT (number < 0)) OR (kind IS NULL AND number BETWEEN 1 AND 2)";

    private static final String GROUP = "trijet-harness-orders";
    private static final int ORDERS = 200;
    private static final int REMINDERS = 201;
    private static final int BODY_BYTES = 200;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration FIRST_LEVEL = Duration.ofSeconds(1);
    private static final Duration SECOND_LEVEL = Duration.ofSeconds(5);

    private final String topic;
    private final String run;
    private final Journal journal = new Journal();
    private final TransactionMQProducer transactions = new TransactionMQProducer(GROUP, OwnCredentials.hook());
    private final RecordingProducer producer;

    private final SendingApplication sending = new SendingApplication(PAUSE);

    /// The application's record of each order's transaction decision, by message id. Thread-safe.
    private static final class Journal implements TransactionListener {
        private final Map<String, LocalTransactionState> decided = new ConcurrentHashMap<>();
        private final Set<String> checked = ConcurrentHashMap.newKeySet();

        @Override
        public LocalTransactionState executeLocalTransaction(Message half, Object number) {
            int which = (int) number % 6;
            boolean isCommitted = which < 3 || which == 4;
            var decision = isCommitted ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
            decided.put(half.getKeys(), decision);
            return isLeftOpen((int) number) ? LocalTransactionState.UNKNOW : decision;
        }

        private static boolean isLeftOpen(int number) {
            return number % 6 >= 4;
        }

        /// Returns the recorded decision, or `UNKNOW` for an order that is still being sent.
        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt half) {
            checked.add(half.getKeys());
            return decided.getOrDefault(half.getKeys(), LocalTransactionState.UNKNOW);
        }
    }

    private OrderApplication(String nameServers, String topic, String run, OptionalInt pollNameServerMillis)
            throws ClusterException {
        this.topic = topic;
        this.run = run;
        transactions.setTransactionListener(journal);
        producer = RecordingProducer.start(transactions, nameServers, run, pollNameServerMillis);
    }

    /// Starts sending transactional and delayed messages. `run` is a run id of 12 hexadecimal digits.
    public static OrderApplication start(String nameServers, String topic, String run, OptionalInt pollNameServerMillis)
            throws ClusterException {
        var application = new OrderApplication(nameServers, topic, run, pollNameServerMillis);
        application.sending.launch("orders", application::order);
        application.sending.launch("reminders", application::remind);
        return application;
    }

    private SentMessage order(int number) throws InterruptedException {
        var id = new SentMessageId(run, ORDERS, number);
        var message = message(id, "order");
        var one = producer.record(id, () -> {
            try {
                return transactions.sendMessageInTransaction(message, number);
            } catch (MQClientException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        });
        // The client does not run the local transaction of an unacknowledged order.
        if (!one.isAcknowledged()) journal.decided.put(id.toString(), LocalTransactionState.ROLLBACK_MESSAGE);
        return one;
    }

    private SentMessage remind(int number) throws InterruptedException {
        var id = new SentMessageId(run, REMINDERS, number);
        var message = message(id, isOffer(id) ? "offer" : "reminder");
        var delay = delay(id);
        switch (number % 4) {
            case 0 -> message.setDelayTimeLevel(delay.equals(FIRST_LEVEL) ? 1 : 2);
            case 1 -> message.setDelayTimeMs(delay.toMillis());
            case 2 -> message.setDeliverTimeMs(System.currentTimeMillis() + delay.toMillis());
            default -> {}
        }
        return producer.send(id, message);
    }

    private Message message(SentMessageId id, String kind) {
        var message = new Message(topic, "", id.toString(), MessageBody.of(id, BODY_BYTES));
        message.putUserProperty("kind", kind);
        message.putUserProperty("number", Integer.toString(id.sequence()));
        return message;
    }

    private static boolean isOffer(SentMessageId id) {
        return id.stream() == REMINDERS && id.sequence() % 4 == 3;
    }

    /// Returns the message's delivery delay: up to ten seconds, so that some messages are always pending when a
    /// leader fails.
    private static Duration delay(SentMessageId id) {
        if (id.stream() == ORDERS || isOffer(id)) return Duration.ZERO;
        if (id.sequence() % 4 == 0) return id.sequence() % 8 == 0 ? FIRST_LEVEL : SECOND_LEVEL;
        return Duration.ofMillis(300 + id.sequence() * 137L % 9_700);
    }

    /// Stops sending. The producer keeps responding to the broker's transaction checks.
    public void stop() throws InterruptedException {
        sending.stop();
    }

    /// Returns each sent message with its expected outcome.
    public List<DeferredMessage> messages() {
        return sending.sent().stream()
                .map(one -> new DeferredMessage(one, fate(one), delay(one.id())))
                .toList();
    }

    private Fate fate(SentMessage one) {
        if (one.id().stream() == ORDERS)
            return journal.decided.get(one.id().toString()) == LocalTransactionState.COMMIT_MESSAGE
                    ? Fate.DELIVERED
                    : Fate.WITHHELD;
        if (one.isAcknowledged()) return Fate.DELIVERED;
        return one.outcome() == AckStatus.FAILED ? Fate.WITHHELD : Fate.OPEN;
    }

    /// Waits until all transactions are decided and `consumer`, which filters by `WANTED`, has received all
    /// expected messages. Gives up if no new message arrives within the timeout.
    public void awaitSettled(ConsumingApplication consumer, Duration stallTimeout) throws InterruptedException {
        var owed = messages().stream()
                .filter(message -> message.fate() == Fate.DELIVERED)
                .map(DeferredMessage::id)
                .filter(OrderApplication::isWanted)
                .collect(Collectors.toSet());
        consumer.await(() -> unchecked().isEmpty() && consumer.ids().containsAll(owed), stallTimeout);
    }

    /// Returns the acknowledged orders that are still waiting for the broker's transaction check.
    public List<SentMessageId> unchecked() {
        return sending.sent().stream()
                .filter(SentMessage::isAcknowledged)
                .map(SentMessage::id)
                .filter(id -> id.stream() == ORDERS && Journal.isLeftOpen(id.sequence()))
                .filter(id -> !journal.checked.contains(id.toString()))
                .toList();
    }

    /// Returns whether the message matches the filter `WANTED`.
    public static boolean isWanted(SentMessageId id) {
        return !isOffer(id);
    }

    @Override
    public void close() {
        sending.close();
        producer.close();
    }
}
