// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The scenario of `Fault.APPLICATIONS`: consumers of every kind keep running through a few episodes, with the caches
/// and commit habits of the official clients. After each episode, every subscriber's `DeliveryLedger` must balance.
final class ApplicationScenario {
    private static final int EPISODE_COUNT = 3;

    /// One step of the scenario. Each episode starts and ends with no undelivered messages.
    private enum Episode {
        LEADER_CHANGE(Situation.CONSUMED_THROUGH_LEADER_CHANGE),
        RESTORE(Situation.CONSUMED_THROUGH_RESTORE),
        RECOVERY(Situation.CONSUMED_THROUGH_RECOVERY),
        RECREATED_TOPIC(Situation.CONSUMED_FROM_RECREATED_TOPIC),
        SKIP(Situation.PAUSED_BACKLOG_SKIPPED),
        REWIND(Situation.RUNNING_GROUP_REWOUND),
        POISON(Situation.POISON_MESSAGE_SKIPPED),
        EXPIRED_LOG(Situation.RETRY_OUTLIVED_LOG),
        CROWDED_LOG(Situation.DELAYED_MESSAGES_CROWDED_LOG),
        REDRIVE(Situation.REDRIVE_OUTLIVED_LOG),
        PRODUCER_RESTART(Situation.RESTARTED_PRODUCER_CHECKED);

        final Situation situation;

        Episode(Situation situation) {
            this.situation = situation;
        }
    }

    private final SimulatedCluster first;
    private final Consumer<Violation> violated;
    private final Applications applications;
    private final DeliveryAudit audit;
    private final List<Episode> begun = new ArrayList<>();
    private boolean hasFailed;

    ApplicationScenario(ScenarioCluster stage, Consumer<Violation> violated) {
        this.violated = violated;
        first = stage.cluster;
        applications = new Applications(stage, this::report);
        audit = new DeliveryAudit(applications);
    }

    void run() throws IOException {
        var episodes = drawEpisodes();
        boolean hasZones =
                episodes.contains(Episode.RECOVERY) && first.members().size() == 3 && applications.chance.nextBoolean();
        if (hasZones) first.zones(new ZoneLayout(2, true, false));
        applications.stage().form();
        try {
            perform(episodes);
        } catch (LivenessChecks.Unmet unmet) {
            report(unmet.violation());
        }
        var last = applications.stage().cluster;
        if (last != first) first.situations().addMetrics(last.counts());
    }

    /// Chooses the episodes of this run. Consecutive seeds start with consecutive episodes, so a few seeds cover
    /// all of them.
    private List<Episode> drawEpisodes() {
        var all = new ArrayList<>(List.of(Episode.values()));
        if (first.members().size() < 3) all.remove(Episode.RECOVERY);
        Collections.swap(all, 0, Math.floorMod(first.world().seed(), all.size()));
        Collections.shuffle(all.subList(1, all.size()), applications.chance);
        return all.subList(0, EPISODE_COUNT);
    }

    private void perform(List<Episode> episodes) throws IOException {
        applications.start();
        applications.sendMixed("first", 30);
        audit.settle("at the start");
        for (var episode : episodes) {
            // A ledger that does not balance would fail every later episode too.
            if (hasFailed) return;
            begun.add(episode);
            play(episode);
            audit.settle("afterwards");
            first.situations().met(episode.situation);
        }
        applications.subscribers.forEach(Subscriber::stop);
        applications.publisher.process().exit();
        applications.stage().finish();
    }

    private void play(Episode episode) throws IOException {
        var history = new HistoryEpisodes(applications, audit, this::report);
        var groups = new GroupEpisodes(applications, audit);
        var retention = new RetentionEpisodes(applications, audit);
        switch (episode) {
            case LEADER_CHANGE -> changeLeader();
            case RESTORE -> history.restore();
            case RECOVERY -> history.recover();
            case RECREATED_TOPIC -> history.recreateTopic();
            case SKIP -> groups.pauseAndSkip();
            case REWIND -> groups.rewind();
            case POISON -> groups.skipPoison();
            case EXPIRED_LOG -> retention.outlastLog();
            case CROWDED_LOG -> retention.crowdLog();
            case REDRIVE -> retention.redriveTwice();
            case PRODUCER_RESTART -> restartProducer();
        }
    }

    private void changeLeader() {
        applications.sendMixed("before", 40);
        applications.crashLeader();
        applications.sendMixed("after", 40);
        applications.stage().awaitHealthy();
    }

    /// Kills the producer before it sends its commits, then restarts it on a random node. Other producers of the
    /// same group are connected, but cannot respond to transaction checks.
    private void restartProducer() {
        var publisher = applications.publisher;
        var strangers = Stream.generate(() -> applications.newProcess(true))
                .limit(1 + applications.chance.nextInt(2))
                .toList();
        strangers.forEach(Publisher::startStranger);
        applications.publish(
                1 + applications.chance.nextInt(12),
                then -> publisher.transact(applications.anyQueue(Applications.KEPT_TOPIC), true, then));
        publisher.process().exit();
        audit.compareAccounts("while transactions are undecided");
        applications.maybeChangeLeader();
        publisher.start(applications.newProcess(true));
        audit.settle("after the producer's restart");
        strangers.forEach(ClientProcess::exit);
    }

    private void report(Violation violation) {
        hasFailed = true;
        violated.accept(new Violation(violation.check(), begun + ": " + violation.what()));
    }
}
