// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.json.JsonObject;
import io.trijet.simulation.checker.DeliveryLedger.Excuse;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The episodes in which an operator pauses or resets groups whose consumers keep running.
final class GroupEpisodes {
    private static final long TO_END = -1;
    /// An upper bound on the duration of a long poll or a pushed reset.
    private static final long RESET_MILLIS = 20_000;

    private final Applications applications;
    private final DeliveryAudit audit;
    private final RandomGenerator chance;

    GroupEpisodes(Applications applications, DeliveryAudit audit) {
        this.applications = applications;
        this.audit = audit;
        chance = applications.chance;
    }

    /// Pauses the groups while a backlog builds up, and resets some of them past it. The reset must take effect on
    /// an idle topic and survive a restart.
    void pauseAndSkip() {
        var stage = applications.stage();
        var topic = stage.any(Applications.TOPICS);
        for (var each : applications.clustered()) pause(each, true);
        var backlog = applications.send(topic, "backlog", 1 + chance.nextInt(30));
        audit.compareAccounts("during a pause");
        for (var each : applications.clustered()) {
            if (chance.nextInt(4) == 0) continue;
            applications.onAllShards(reset(each, topic));
            each.ledger.drop(Publisher.ids(backlog), Excuse.RESET);
            var shown = audit.accounts(each).accounts();
            stage.require(
                    "a paused group's reset is shown as pending",
                    shown.stream().anyMatch(account -> account.pendingResets() > 0),
                    shown);
        }
        applications.maybeChangeLeader();
        audit.compareAccounts("while resets are pending");
        for (var each : applications.clustered()) pause(each, false);
        restartSomeLater();
        if (chance.nextBoolean()) applications.sendMixed("new", 20);
    }

    void rewind() {
        var queue = applications.anyQueue(applications.stage().any(Applications.TOPICS));
        var repeated = applications.send(queue, "repeated", 1 + chance.nextInt(30));
        audit.settle("before a rewind");
        for (var each : applications.clustered()) {
            each.setStalled(chance.nextInt(4) == 0);
            each.ledger.rewound(Publisher.ids(repeated));
            resetTo(each, queue, repeated.getFirst().queueOffset());
        }
        if (chance.nextBoolean()) applications.sendMixed("new", 20);
        restartSomeLater();
    }

    /// Blocks the ordered consumers on a poison message, usually with a full cache, and resets them past it without
    /// a restart.
    void skipPoison() {
        var ordered = Stream.of(Subscriber.Kind.ORDERED, Subscriber.Kind.ORDERED_POP)
                .map(applications::subscriber)
                .toList();
        var queue = applications.anyQueue(Applications.KEPT_TOPIC);
        for (var each : ordered) each.setBroken(true);
        var poison = applications.send(queue, Subscriber.POISON, 1).getFirst();
        applications.send(queue, "blocked", 1 + chance.nextInt(4 * QueueRequests.MAX_CACHED));
        audit.compareAccounts("behind a poison message");
        for (var each : ordered) {
            applications.stage().await("the poison message fails", () -> each.ledger.hasFailed(poison.id()));
            resetTo(each, queue, poison.queueOffset() + 1);
            each.ledger.drop(List.of(poison.id()), Excuse.RESET);
        }
        applications.maybeChangeLeader();
        audit.settle("after a reset past a poison message");
        for (var each : ordered) each.setBroken(false);
    }

    private void restartSomeLater() {
        applications.stage().pass(chance.nextLong(RESET_MILLIS));
        applications.maybeChangeLeader();
        for (var each : applications.clustered()) if (chance.nextBoolean()) each.stop();
        applications.resumeAll();
    }

    private void pause(Subscriber subscriber, boolean isPaused) {
        var change = JsonObject.builder().put("consumeEnable", !isPaused).build();
        applications.configure(subscriber.kind.config().with(change));
    }

    private void resetTo(Subscriber subscriber, QueueId queue, long offset) {
        var ofQueue = ClientRequests.with(reset(subscriber, queue.topic()), "queueId", "0");
        applications.operator().succeed(queue.broker(), ClientRequests.with(ofQueue, "offset", Long.toString(offset)));
    }

    private static SimulatedClient.RequestSpec reset(Subscriber subscriber, String topic) {
        return ClientRequests.of(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                Fields.builder()
                        .add("topic", topic)
                        .add("group", subscriber.group)
                        .add("timestamp", TO_END)
                        .add("isForce", true));
    }
}
