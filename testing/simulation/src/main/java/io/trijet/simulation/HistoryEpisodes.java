// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.RequestCode;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.simulation.checker.DeliveryLedger.Excuse;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The episodes after which an old queue offset names another message: a restore, a forced recovery and a recreated
/// topic. Consumers keep their offsets and caches, and some return only after new messages have been sent.
final class HistoryEpisodes {
    private static final int MAX_MESSAGES = 60;
    private static final int MAX_RENEWALS = 3;

    private final Applications applications;
    private final DeliveryAudit audit;
    private final RandomGenerator chance;
    private final Consumer<Violation> violated;

    HistoryEpisodes(Applications applications, DeliveryAudit audit, Consumer<Violation> violated) {
        this.applications = applications;
        this.audit = audit;
        this.violated = violated;
        chance = applications.chance;
    }

    void restore() throws IOException {
        var old = applications.stage().cluster;
        holdSomeBack();
        applications.sendMixed("saved", MAX_MESSAGES / 2);
        var backups = new SimulatedBackups(old, violated);
        backups.backUpWithoutFaults();
        var lost = sendDoomed();
        old.members().forEach(HistoryEpisodes::switchOff);
        applications.drop(lost, Excuse.DATA_LOSS);

        var restored = old.another('r', "restored-" + old.clusterId(), old.plan());
        restored.zones(old.zones());
        backups.restoreInto(restored);
        disconnectSome();
        applications.moveTo(new ScenarioCluster(restored, violated));
        applications.stage().start();
        resumeTraffic();
        renewCommits();
    }

    /// Partitions the second node away, stops the others, and runs a forced recovery on it. If acknowledgements
    /// need its zone, the operator temporarily relaxes that rule. Data loss is allowed only if the recovery warned
    /// of it.
    void recover() {
        var stage = applications.stage();
        var survivor = stage.cluster.members().get(1);
        var others = stage.cluster.members().stream()
                .filter(member -> member != survivor)
                .toList();
        holdSomeBack();
        applications.sendMixed("saved", MAX_MESSAGES / 2);
        stage.pass(200);
        for (var other : others) stage.cluster.network().cut(survivor.id(), other.id());
        boolean isRelaxed = stage.cluster.zones().needsTwoZones();
        if (isRelaxed) relax(others, true);
        stage.pass(3_000);
        var lost = sendDoomed();
        others.forEach(HistoryEpisodes::switchOff);
        stage.cluster.network().healAll();
        disconnectSome();
        stage.pass(2_000);
        for (var shard : stage.cluster.shards())
            if (warnsOfLoss(recover(survivor, shard), isRelaxed))
                applications.drop(
                        lost.stream()
                                .filter(each -> each.queue().broker().equals(shard))
                                .toList(),
                        Excuse.DATA_LOSS);
        resumeTraffic();
        stage.pass(chance.nextLong(8_000));
        bringBack(others);
        renewCommits();
    }

    private RecoveryOutcome recover(SimulatedMember survivor, String shard) {
        var stage = applications.stage();
        RecoveryOutcome outcome = stage.result(then -> survivor.broker()
                .orElseThrow()
                .recover(shard, RecoveryRequest.ACCEPT_DATA_LOSS, (found, _) -> then.accept(found)));
        stage.require("the survivor is recovered", outcome.verdict() == RecoveryOutcome.Verdict.DONE, outcome);
        return outcome;
    }

    private static boolean warnsOfLoss(RecoveryOutcome outcome, boolean isRelaxed) {
        return switch (outcome.loss()) {
            case NONE -> false;
            case IF_ZONES_RELAXED -> isRelaxed;
            case POSSIBLE -> true;
        };
    }

    private void bringBack(List<SimulatedMember> members) {
        var stage = applications.stage();
        for (var member : members) {
            member.release();
            member.start();
        }
        stage.awaitHealthy();
        if (!stage.cluster.zones().needsTwoZones()) return;
        relax(members, false);
        stage.cluster.situations().met(Situation.RECOVERED_AFTER_ZONE_RELAX);
    }

    private void relax(List<SimulatedMember> members, boolean isRelaxed) {
        var stage = applications.stage();
        for (var member : members) {
            Optional<IOException> failure = stage.result(
                    then -> member.broker().orElseThrow().parts().site().relax(isRelaxed, then));
            stage.expect("the rule of two zones is changed", failure, Optional.empty());
        }
    }

    void recreateTopic() {
        var stage = applications.stage();
        var topic = stage.any(Applications.TOPICS);
        holdSomeBack();
        var deleted = new ArrayList<>(applications.send(topic, "deleted", 1 + chance.nextInt(MAX_MESSAGES / 2)));
        audit.awaitConsumed(deleted);
        deleted.addAll(applications.publish(
                chance.nextInt(3),
                then -> applications.publisher.send(
                        applications.anyQueue(topic), "delayed-deleted", 8, Publisher.delayedBy(3_600_000), then)));
        audit.compareAccounts("before a topic is deleted");
        disconnectSome();
        applications.onAllShards(ClientRequests.of(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", topic));
        applications.drop(deleted, Excuse.TOPIC_DELETED);
        stage.pass(chance.nextLong(4_000));
        applications.create(topic);
        resumeTraffic();
    }

    /// Stops some subscribers, and stalls others so that they only fill their caches.
    private void holdSomeBack() {
        for (var subscriber : applications.subscribers) {
            int draw = chance.nextInt(6);
            if (draw == 0) subscriber.stop();
            if (draw == 1) subscriber.setStalled(true);
        }
    }

    /// Sends the messages that the cluster will lose, and gives consumers time to take them.
    private List<Publisher.Published> sendDoomed() {
        var doomed = applications.sendMixed("lost", MAX_MESSAGES);
        applications.stage().pass(chance.nextLong(6_000));
        return doomed;
    }

    private void disconnectSome() {
        for (var process : applications.consumerProcesses()) if (chance.nextBoolean()) process.setOffline(true);
    }

    /// Sends new messages while consumers reconnect, stall or stop. The queues may or may not grow beyond the
    /// offsets that the consumers hold.
    private void resumeTraffic() {
        for (var each : applications.subscribers) if (chance.nextInt(4) == 0) each.setStalled(true);
        applications.sendMixed("new", MAX_MESSAGES);
        if (applications.stage().cluster.isHealthy()) applications.maybeChangeLeader();
        for (var process : applications.consumerProcesses()) process.setOffline(false);
        applications.stage().pass(chance.nextLong(10_000));
        for (var each : applications.subscribers) if (chance.nextInt(3) == 0) each.stop();
        applications.sendMixed("later", MAX_MESSAGES / 4);
    }

    /// Sends one more message to each queue, so that the accounts become exact. Until it polls an uncached message,
    /// a lite pull consumer may keep committing an offset of the lost history, which the broker correctly rejects.
    /// If it is moved back while that message is in its cache, it needs another.
    private void renewCommits() {
        audit.awaitNothingOwed("in the new generation");
        for (int round = 0; round < MAX_RENEWALS; round++) {
            for (var shard : applications.stage().cluster.shards())
                for (var topic : Applications.TOPICS) applications.send(new QueueId(shard, topic, 0), "last", 1);
            audit.awaitNothingOwed("in the new generation");
            if (applications.subscribers.stream().noneMatch(Subscriber::commitsTooLittle)) return;
        }
    }

    private static void switchOff(SimulatedMember member) {
        member.holdDown();
        member.machine().kill();
    }
}
