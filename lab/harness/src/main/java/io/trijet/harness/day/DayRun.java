// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.application.ApplicationFleet;
import io.trijet.harness.application.ApplicationLaunch;
import io.trijet.harness.application.RoleResources;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.promise.JudgedWait;
import io.trijet.harness.promise.PromiseBreach;
import io.trijet.harness.promise.RunTimeline;
import io.trijet.harness.promise.RunTimeline.Nature;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.trial.Trial;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/// One day on a new cluster: starts the applications, plays the events one at a time, and judges the ledger.
/// Single-threaded.
public final class DayRun {
    private static final int PROCESSES_PER_GROUP = 2;
    /// A remoting consumer first commits its offsets 10 s after its start.
    private static final Duration MORNING = Duration.ofSeconds(10);
    /// The time after an event in which its effects would show. A fault's period also lasts at least as long as its
    /// limit.
    private static final Duration AFTERMATH = Duration.ofSeconds(2);
    /// The next event waits this long for messages that are held up without an excuse.
    private static final Duration CATCHES_UP_WITHIN = Duration.ofSeconds(70);

    private static final Duration CAUGHT_UP = Duration.ofSeconds(1);
    private static final Duration CONSUMED_WITHIN = Duration.ofSeconds(100);
    private static final Duration POLL = Duration.ofMillis(500);

    private final Trial trial;
    private final DayCluster cluster;
    private final ApplicationFleet fleet;
    private final Optional<DayUpgrade> upgrade;
    private final DayDeduplication deduplication;
    private final List<PromiseBreach> breaches = new ArrayList<>();

    /// What a day needs. Its cluster and its logs are in subdirectories of `directory`. It has `builds` exactly
    /// if its events include an upgrade.
    public record Setup(
            long seed, List<DayEvent> events, Optional<UpgradeBuilds> builds, Path directory, Path oldClientJars) {
        public Setup {
            assert builds.isPresent() == events.stream().anyMatch(DayEvent::isUpgradeStep) : events;
        }
    }

    private DayRun(Trial trial, DayCluster cluster, ApplicationFleet fleet, Setup setup)
            throws ClusterException, InterruptedException {
        this.trial = trial;
        this.cluster = cluster;
        this.fleet = fleet;
        upgrade = setup.builds().isPresent()
                ? Optional.of(new DayUpgrade(trial, cluster, setup.builds().get()))
                : Optional.empty();
        // The earlier build may lack deduplication.
        deduplication =
                new DayDeduplication(cluster, DayWorkload.deduplicatedTopics(setup.seed()), upgrade.isPresent());
    }

    public static DayResult run(Setup setup, Consumer<String> progress) throws Failure, InterruptedException {
        var random = new Random(setup.seed());
        var events = DayEvent.schedule(setup.events(), random);
        progress.accept("day of seed " + setup.seed() + ": " + events);
        try (var ports = DayPorts.claim()) {
            return Trial.run(clusterOf(setup, ports), progress, trial -> run(trial, setup, ports, events, random));
        }
    }

    private static Trial.Setup clusterOf(Setup setup, DayPorts ports) {
        var settings = new HashMap<>(ports.settings());
        settings.putAll(AgedLogs.SETTINGS);
        // Otherwise broker names would be added in the middle of other events.
        settings.put("add-broker-names-after", "0s");
        return new Trial.Setup(
                ClusterShape.of(ClusterMode.RAFT, ClusterPlan.Flush.SYNC),
                TemporaryCluster.place(setup.directory(), "trijet-day-"),
                settings,
                true,
                setup.builds()
                        .map(UpgradeBuilds::oldNodes)
                        .orElseGet(NodeCommand::ofThisProcess)
                        .withQuickCompiler());
    }

    private static DayResult run(Trial trial, Setup setup, DayPorts ports, List<DayEvent> events, Random random)
            throws Failure, IOException, InterruptedException {
        var logs =
                setup.directory().toAbsolutePath().resolve("trijet-chaos-logs").resolve("day-" + setup.seed());
        ClusterDirectory.deleteTree(logs);
        trial.cluster().keepLogsIn(logs.resolve("cluster"));
        var launch = new ApplicationLaunch(
                ports.address().namesrvAddress(),
                ports.address().grpcEndpoint(),
                ClusterSecurity.NONE,
                logs.resolve("applications"),
                Optional.of(setup.oldClientJars()));
        try (var cluster = new DayCluster(trial, ports);
                var fleet = ApplicationFleet.launch(launch, PROCESSES_PER_GROUP)) {
            var day = new DayRun(trial, cluster, fleet, setup);
            var unfinished = day.play(events, random);
            day.breaches.addAll(day.deduplication.breaches(fleet.read()));
            return new DayResult(
                    setup.seed(),
                    launch.versions(),
                    unfinished,
                    logs.toString(),
                    day.upgrade.map(DayUpgrade::result),
                    day.deduplication.result(fleet.read()),
                    fleet.verdict(day.breaches));
        }
    }

    /// Plays the day, and returns why it ended early, or an empty string. What has happened until then is still judged.
    private String play(List<DayEvent> events, Random random)
            throws ClusterException, IOException, InterruptedException {
        var newGroups = new NewGroups(trial, fleet, events);
        var actions = new DayActions(trial, cluster, fleet, newGroups, upgrade, random);
        try {
            morning(events, newGroups);
            for (int i = 0; i < events.size() && cluster.exited().isEmpty(); i++) {
                // The last retries and transaction checks then end with the day, instead of prolonging it.
                if (i > 0 && i == events.size() - 1) fleet.calm();
                play(events.get(i), actions);
            }
            evening();
            return "";
        } catch (Failure | IOException e) {
            trial.log().note("the day ends early: " + e.getMessage());
            fleet.finish(CONSUMED_WITHIN);
            return String.valueOf(e.getMessage());
        } finally {
            for (var node : cluster.exited())
                breaches.add(new PromiseBreach(
                        PromiseBreach.Kind.NODE_EXIT,
                        node.plan().name(),
                        LedgerEntry.nowMicros(),
                        "it had exited with code " + node.exitCode()));
        }
    }

    private void morning(List<DayEvent> events, NewGroups newGroups) throws Failure, IOException, InterruptedException {
        var resources = new RoleResources(cluster.operator(), cluster.plan(), deduplication::covers);
        newGroups.prepare(resources);
        AgedLogs.fill(trial);
        var roles = DayWorkload.morning(events);
        resources.create(roles, DayWorkload.QUEUES);
        trial.log().note("starting " + roles.size() + " producers and consumer groups");
        fleet.start(roles);
        trial.hold(MORNING);
        if (!Polling.until(CATCHES_UP_WITHIN, POLL, cluster::areLogsCut))
            throw new ClusterException("retention has not cut the logs", "");
        var _ = deduplication.read();
        var stuck = fleet.awaitWorking(CATCHES_UP_WITHIN);
        if (!stuck.isEmpty())
            throw new ClusterException("these clients made no progress before the first event: " + stuck, "");
    }

    private void play(DayEvent event, DayActions actions) throws Failure, IOException, InterruptedException {
        var nature = event == DayEvent.UPGRADE ? upgrade.orElseThrow().nature() : event.nature();
        var period = begin(event.toString(), nature);
        actions.play(event);
        if (event == DayEvent.FINISH_UPGRADE) deduplication.switchOn();
        cluster.awaitSettled();
        long leftMicros = period.fromMicros() + period.nature().limitMicros() - LedgerEntry.nowMicros();
        trial.hold(Collections.max(List.of(AFTERMATH, Duration.of(leftMicros, ChronoUnit.MICROS))));
        var behind = fleet.behind(CAUGHT_UP);
        if (!behind.isEmpty()) trial.log().note("  waiting for " + behind);
        Polling.until(
                CATCHES_UP_WITHIN,
                POLL,
                () -> behind.isEmpty() || fleet.behind(CAUGHT_UP).isEmpty());
        report(period);
        var counted = deduplication.read();
        if (counted.recognized() + counted.unknown() > 0) trial.log().note("  " + counted.toText());
    }

    private RunTimeline.Period begin(String name, Nature nature) {
        trial.log().note(name + " at " + Instant.now().truncatedTo(ChronoUnit.MILLIS));
        var period = new RunTimeline.Period(name, nature, LedgerEntry.nowMicros());
        fleet.timeline().add(period);
        return period;
    }

    private void report(RunTimeline.Period period) throws ClusterException {
        fleet.judge(wait -> wait.toMicros() >= period.fromMicros()).stream()
                .filter(wait -> wait.period().equals(period))
                .max(Comparator.comparingLong(JudgedWait::countedMicros))
                .ifPresent(worst -> trial.log()
                        .note("  longest delay " + worst.countedMicros() / 1_000 + " ms, "
                                + worst.waited().role().client() + (worst.isLate() ? ": too late" : "")));
    }

    private void evening() throws ClusterException, IOException, InterruptedException {
        begin("evening", Nature.PLANNED);
        fleet.finish(CONSUMED_WITHIN);
        var _ = deduplication.read();
        trial.log().note("comparing group describe with the ledger");
        breaches.addAll(new GroupAccounts(cluster.operator(), fleet).differences());
        if (upgrade.isPresent()) upgrade.get().requireFinished();
    }
}
