// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.DelayLevels;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The scenario of `Fault.DAYS`: four weeks with little traffic, the default retention and the default delay levels.
/// Everything that has a time limit must expire at that time, and the nodes must stop growing.
final class DaysScenario {
    /// Limits with few transaction checks, because the cluster must keep running through all of them.
    static final TransactionLimits CHECKS = new TransactionLimits(Duration.ofSeconds(6), Duration.ofSeconds(10), 2);

    private static final String GROUP = "patient";
    private static final Duration PROMPTLY = Duration.ofSeconds(3);

    /// The tolerance for events that a periodic task triggers.
    private static final Duration SOON = Duration.ofSeconds(45);

    /// The time without renewal after which a queue lock is deleted.
    private static final Duration ABANDONED = Duration.ofMinutes(5);

    private final ScenarioCluster stage;
    private final Deadlines deadlines;
    private final BlockingClient client;

    DaysScenario(ScenarioCluster stage) {
        this.stage = stage;
        deadlines = new Deadlines(stage);
        client = new BlockingClient(stage, "days");
    }

    void run() throws IOException {
        stage.form();
        var diary = stage.createQueue("diary", "", GROUP);
        expectSilentClientToExpire();
        expectAbandonedLockToBeDeleted();
        expectTransactionToBeGivenUp();
        expectReceiptToExpire();
        expectRetries();
        expectDelayedMessage(stage.createQueue("reminders", ""), 3);
        expectTopicRetention(diary, stage.chance.nextInt(1, 72));
        expectTopicRetention(diary, stage.chance.nextInt(73, 120));
        client.fill(diary, 2);
        deadlines.expect("the log is deleted", Duration.ofDays(3), SOON, () -> client.minOffset(diary) > 0);
        deadlines.awaitAll();
        new SteadyState(stage, deadlines, diary).check();
        new LastingClockJump(stage).check(diary);
        stage.finish();
        stage.cluster.situations().met(Situation.DAYS_PASSED);
    }

    private Duration upTo(Duration max) {
        return Duration.ofMillis(stage.chance.nextLong(60_000, max.toMillis()));
    }

    private void expectSilentClientToExpire() {
        var heartbeat = new Heartbeat("silent", List.of("silent"), List.of(), 0, false);
        var node = stage.any(stage.cluster.members());
        new BlockingClient(stage, "silent").call(node, ClientRequests.of(new ConsumerRequest.SendHeartbeat(heartbeat)));
        var expiry = Duration.ofNanos(node.config().limits().get(Limit.CLIENT_EXPIRY));
        var list = ClientRequests.of(RequestCode.GET_PRODUCER_CONNECTION_LIST, "producerGroup", "silent");
        deadlines.stayAwake(expiry);
        deadlines.expect(
                "a silent client is forgotten",
                expiry,
                SOON,
                () -> client.call(node, list).code() != ResponseCode.SUCCESS);
    }

    private void expectAbandonedLockToBeDeleted() {
        var queue = stage.createQueue("ordered", "", "crashed");
        client.succeed(queue.broker(), ClientRequests.lock(RequestCode.LOCK_BATCH_MQ, "crashed", "owner", queue));
        deadlines.stayAwake(ABANDONED);
        deadlines.expect(
                "the lock of a crashed consumer is deleted",
                ABANDONED,
                SOON,
                () -> SimulatedCluster.shard(stage.leader(queue.broker()), queue.broker())
                        .orElseThrow()
                        .state()
                        .lockedQueues("crashed")
                        .isEmpty());
    }

    private void expectTransactionToBeGivenUp() {
        var queue = stage.createQueue("undecided", "");
        var half = MessageProperties.of(PropertyNames.TRANSACTION_PREPARED, "true")
                .with(PropertyNames.PRODUCER_GROUP, "gone");
        client.send(queue, "undecided", 8, half);
        var givenUp = new QueueId(queue.broker(), Names.TRANSACTION_CHECK_TOPIC, 0);
        deadlines.expect(
                "a transaction without a producer is given up",
                CHECKS.producerWait(),
                SOON,
                () -> client.maxOffset(givenUp) == 1,
                () -> stage.expect("an undecided message is not delivered", client.maxOffset(queue), 0L));
    }

    private void expectReceiptToExpire() {
        var queue = stage.createQueue("jobs", "", "poppers");
        client.send(queue, "job");
        var invisible = upTo(Duration.ofHours(12));
        var pop = ClientRequests.pop("poppers", queue, invisible.toMillis(), 100);
        var popped = new ArrayList<>(PopProtocol.popped(queue.broker(), client.succeed(queue.broker(), pop)));
        BooleanSupplier isBack =
                () -> popped.addAll(PopProtocol.popped(queue.broker(), client.call(queue.broker(), pop)));
        deadlines.expect("a popped message is visible again", invisible, PROMPTLY, isBack, () -> {
            var stale = PopProtocol.acknowledge("poppers", popped.getFirst());
            client.expect("an expired receipt is rejected", ResponseCode.NO_MESSAGE, queue.broker(), stale);
            client.succeed(queue.broker(), PopProtocol.acknowledge("poppers", popped.getLast()));
        });
    }

    private void expectRetries() {
        var queue = stage.createQueue("failures", "");
        client.send(queue, "failure");
        fail(queue, 0, stage.chance.nextInt(3) == 0 ? 16 : 4);
    }

    /// Sends the queue's last message back. The first retry waits for the third delay level.
    private void fail(QueueId source, int retryCount, int maxRetries) {
        var message = client.read(source).getLast();
        stage.expect("retries are counted", message.reconsumeTimes(), retryCount);
        client.succeed(source.broker(), ClientRequests.sendBack(GROUP, message, maxRetries));
        if (retryCount == maxRetries) {
            var letters = client.read(new QueueId(source.broker(), Names.deadLetterTopic(GROUP), 0));
            stage.expect("the last failure is dead-lettered", BlockingClient.ids(letters), List.of("failure"));
            return;
        }
        var retries = new QueueId(source.broker(), Names.retryTopic(GROUP), 0);
        deadlines.expect(
                "a failed message is retried",
                DelayLevels.DEFAULT.delays().get(2 + retryCount),
                PROMPTLY,
                () -> client.maxOffset(retries) == retryCount + 1,
                () -> fail(retries, retryCount + 1, maxRetries));
    }

    /// Sends `count` delayed messages, each after the previous one was delivered, and expects each on time.
    private void expectDelayedMessage(QueueId queue, int count) {
        if (count == 0) return;
        var delay = stage.chance.nextInt(4) == 0 ? Duration.ofDays(3) : upTo(Duration.ofDays(3));
        long end = client.maxOffset(queue);
        client.send(
                queue,
                "reminder-" + count,
                8,
                MessageProperties.of(PropertyNames.TIMER_DELAY_MILLIS, Long.toString(delay.toMillis())));
        deadlines.expect(
                "a delayed message is delivered",
                delay,
                PROMPTLY,
                () -> client.maxOffset(queue) == end + 1,
                () -> expectDelayedMessage(queue, count - 1));
    }

    private void expectTopicRetention(QueueId sameLog, int hours) {
        var queue = new QueueId(sameLog.broker(), "hours-" + hours, 0);
        stage.create(queue.topic(), "+reserve.time=" + hours);
        client.send(queue, "expiring");
        deadlines.expect(
                "a topic's retention ends",
                Duration.ofHours(hours),
                SOON,
                () -> client.read(queue).isEmpty());
    }
}
