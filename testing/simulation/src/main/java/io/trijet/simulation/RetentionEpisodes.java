// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.retry.RedriveHistory;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.name.SettingScope;
import io.trijet.simulation.checker.DeliveryLedger.Excuse;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The episodes in which the log is deleted while groups are owed messages. Only the expiry of a message's own topic
/// excuses its loss.
final class RetentionEpisodes {
    private static final String FILLER = "filler";
    private static final long RETENTION_MILLIS = 2_000;
    private static final int RETAINED_SEGMENTS = 8;
    private static final long DELAY_MILLIS = 25_000;

    private final Applications applications;
    private final DeliveryAudit audit;
    private final RandomGenerator chance;

    RetentionEpisodes(Applications applications, DeliveryAudit audit) {
        this.applications = applications;
        this.audit = audit;
        chance = applications.chance;
    }

    /// Lets consumers fail messages of the kept topic, then keeps them offline for longer than the log's retention.
    void outlastLog() {
        var stage = applications.stage();
        var push = applications.subscriber(Subscriber.Kind.PUSH);
        var failed = Publisher.ids(applications.send(Applications.KEPT_TOPIC, Subscriber.FLAKY, 1 + chance.nextInt(8)));
        stage.await("the first attempts fail", () -> failed.stream().allMatch(push.ledger::hasFailed));
        stage.pass(200);
        for (var each : applications.subscribers) if (each == push || chance.nextBoolean()) each.stop();
        applications.send(Applications.KEPT_TOPIC, "kept", 1 + chance.nextInt(10));
        var expiring = applications.send(Applications.LOG_TOPIC, "expiring", 1 + chance.nextInt(10));
        audit.awaitConsumed(expiring);
        audit.compareAccounts("while retries wait");
        stage.pass(chance.nextLong(2 * Subscriber.FIRST_RETRY_MILLIS));
        expireLogs();
        applications.drop(expiring, Excuse.RETENTION);
        applications.maybeChangeLeader();
        audit.compareAccounts("after the log has expired");
    }

    /// Tries to store more delayed messages than the log's size limit allows. The newest plain messages must not be
    /// deleted.
    void crowdLog() {
        var stage = applications.stage();
        var delayed = applications.anyQueue(Applications.KEPT_TOPIC);
        int segmentBytes = Math.toIntExact(stage.cluster.plan().segmentBytes());
        boolean isLimitedFirst = chance.nextBoolean();
        Runnable limit = () -> set(ConfigurationFiles.RETENTION_SIZE, (long) RETAINED_SEGMENTS * segmentBytes);
        if (isLimitedFirst) limit.run();
        for (int number = 0; number < 10 * RETAINED_SEGMENTS; number++)
            stage.<Boolean>result(then -> applications.publisher.send(
                    delayed, "delayed", segmentBytes / 8, Publisher.delayedBy(DELAY_MILLIS), then));
        if (!isLimitedFirst) limit.run();
        for (var each : applications.subscribers) if (chance.nextBoolean()) each.stop();
        applications.send(new QueueId(delayed.broker(), Applications.LOG_TOPIC, 0), "newest", 5);
        stage.pass(DELAY_MILLIS * 2 / 3);
        // Lift the limit, because delivered messages count toward it like any others.
        unset(ConfigurationFiles.RETENTION_SIZE);
        audit.compareAccounts("while delayed messages wait");
    }

    /// Redrives a group's dead letters, and repeats the command after the log has expired.
    void redriveTwice() {
        var stage = applications.stage();
        var failing = applications.subscriber(chance.nextBoolean() ? Subscriber.Kind.PUSH : Subscriber.Kind.POP);
        var source = applications.anyQueue(Applications.KEPT_TOPIC);
        var queue = new QueueId(source.broker(), Names.deadLetterTopic(failing.group), 0);
        stage.create(queue.topic(), ClientRequests.KEPT);
        failing.setBroken(true);
        int count = 1 + chance.nextInt(4);
        applications.send(source, Subscriber.POISON, count);
        stage.await(
                "poison messages are dead-lettered",
                () -> applications.operator().maxOffset(queue) >= count);
        var letters = applications.operator().read(queue);
        BlockingClient.ids(letters).forEach(failing.ledger::deadLettered);
        audit.settle("with dead letters");
        long shownCount = audit.accounts(failing).accounts().stream()
                .mapToLong(Account::deadLettered)
                .sum();
        // A message that was delivered twice is dead-lettered twice, possibly after the letters were read.
        long storedCount = shownCount > letters.size() ? applications.operator().maxOffset(queue) : letters.size();
        stage.expect("the account shows dead letters", shownCount, storedCount);
        failing.setBroken(false);
        for (var letter : letters)
            stage.require("a dead letter can be redriven", redrive(failing, queue, letter), ClientRequests.id(letter));
        audit.settle("after a redrive");
        expireLogs();
        applications.maybeChangeLeader();
        for (var letter : letters) redrive(failing, queue, letter);
    }

    /// Redrives a dead letter, and returns true if the cluster accepts that as its first redrive.
    private boolean redrive(Subscriber subscriber, QueueId queue, StoredMessage letter) {
        var history = new RedriveHistory(
                subscriber.group, letter.offsetMessageId(), letter.properties().get(PropertyNames.UNIQUE_KEY));
        for (var query : history.queries()) {
            var found = applications.operator().call(queue.broker(), ClientRequests.of(query));
            if (found.code() != ResponseCode.SUCCESS && found.code() != ResponseCode.QUERY_NOT_FOUND) return false;
            ClientRequests.messages(found).forEach(history::add);
        }
        if (!history.timesMillis().isEmpty()) return false;
        var redrive = history.redrive(letter);
        var header = Fields.builder()
                .addAll(redrive.header())
                .add("n", queue.broker())
                .build();
        var frame = RequestEncoder.frame(redrive.content(), header);
        var request = ClientRequests.of(frame.code(), frame.fields(), frame.body());
        // Stall the consumer, so that it cannot consume the message before the response arrives.
        subscriber.setStalled(true);
        boolean isAccepted =
                applications.operator().call(queue.broker(), request).code() == ResponseCode.SUCCESS;
        if (isAccepted) subscriber.ledger.redriven(letter.offsetMessageId(), ClientRequests.id(letter));
        subscriber.setStalled(false);
        return isAccepted;
    }

    /// Shortens the log's retention until everything that was written before is deleted.
    private void expireLogs() {
        var stage = applications.stage();
        var operator = applications.operator();
        stage.create(FILLER, "");
        var ends = new TreeMap<QueueId, Long>();
        for (var shard : stage.cluster.shards()) {
            var queue = new QueueId(shard, FILLER, 0);
            ends.put(queue, operator.maxOffset(queue));
            operator.fill(queue, 2);
        }
        set(ConfigurationFiles.RETENTION, RETENTION_MILLIS);
        ends.forEach((queue, end) -> stage.await("the log expires", () -> operator.minOffset(queue) > end));
        // Wait until the followers have also deleted their segments.
        stage.pass(RETENTION_MILLIS);
        unset(ConfigurationFiles.RETENTION);
    }

    private void set(String key, long value) {
        change(new SettingsChange(new TreeMap<>(Map.of(key, Long.toString(value))), List.of()));
    }

    private void unset(String key) {
        change(new SettingsChange(new TreeMap<>(), List.of(key)));
    }

    private void change(SettingsChange change) {
        var scope = Fields.of("scope", SettingScope.CLUSTER.toString());
        applications
                .operator()
                .succeed(
                        SimulatedCluster.SHARD, ClientRequests.of(RequestCode.CHANGE_SETTINGS, scope, change.encode()));
        // Wait for the change to reach all nodes.
        applications.stage().pass(1_500);
    }
}
