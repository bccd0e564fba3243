// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.promise.DelayJudge;
import io.trijet.harness.promise.JudgedWait;
import io.trijet.harness.promise.MessageWait;
import io.trijet.harness.promise.PromiseBreach;
import io.trijet.harness.promise.PromiseVerdict;
import io.trijet.harness.promise.RunTimeline;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The application processes of a run, their ledger, and the timeline by which it is judged. Single-threaded.
public final class ApplicationFleet implements AutoCloseable {
    /// The time that Kubernetes gives a process between SIGTERM and SIGKILL.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    private static final Duration STARTS_WITHIN = Duration.ofMinutes(2);
    private static final Duration WORKING_DELAY = Duration.ofSeconds(1);
    private static final long LOST_AFTER_MICROS = RunTimeline.Nature.UNPROMISED.limitMicros();
    private static final Duration START_POLL = Duration.ofMillis(100);
    private static final Duration POLL = Duration.ofMillis(500);

    private final ApplicationLaunch launch;
    private final List<ApplicationProcess> producers = new ArrayList<>();
    private final List<ApplicationProcess> consumers = new ArrayList<>();
    private final List<ApplicationProcess> all = new ArrayList<>();
    private final ClientLedger ledger = new ClientLedger();
    private final RunTimeline timeline = new RunTimeline();
    private final DelayJudge judge = new DelayJudge(ledger, timeline);

    private ApplicationFleet(ApplicationLaunch launch) {
        this.launch = launch;
    }

    /// Starts processes without clients: for each class path, one for the producers, and `instanceCount` for the
    /// consumers.
    public static ApplicationFleet launch(ApplicationLaunch launch, int instanceCount) throws IOException {
        var fleet = new ApplicationFleet(launch);
        try {
            fleet.spawn("java5", false, instanceCount);
            if (launch.oldClientJars().isPresent()) fleet.spawn("java4", true, instanceCount);
            return fleet;
        } catch (IOException e) {
            fleet.close();
            throw e;
        }
    }

    private void spawn(String prefix, boolean isOld, int instanceCount) throws IOException {
        for (int i = 0; i <= instanceCount; i++) {
            all.add(new ApplicationProcess(launch, prefix + (i == 0 ? "-producers" : "-consumers-" + i), isOld));
            (i == 0 ? producers : consumers).add(all.getLast());
        }
    }

    public RunTimeline timeline() {
        return timeline;
    }

    /// Returns the consumers' processes that have the client library.
    public List<ApplicationProcess> consumers(ClientLibrary library) {
        return consumers.stream().filter(process -> process.has(library)).toList();
    }

    /// Returns the roles that are running.
    public List<ClientRole> roles() {
        return all.stream()
                .flatMap(process -> process.roles().stream())
                .distinct()
                .toList();
    }

    /// Starts the consumers in each of their processes, then the producers, and waits until all are running.
    public void start(List<ClientRole> roles) throws ClusterException, IOException, InterruptedException {
        roles.forEach(ledger::declare);
        startIn(
                consumers,
                roles.stream().filter(role -> !role.kind().isProducer()).toList());
        startIn(
                producers,
                roles.stream().filter(role -> role.kind().isProducer()).toList());
    }

    /// Replaces the clients of these groups in one process of each class path, counted from 0, and waits until the new
    /// ones are running.
    public void replace(List<ClientRole> groups, int instance)
            throws ClusterException, IOException, InterruptedException {
        for (var group : groups) {
            var process = consumers(group.library()).get(instance);
            process.stop(group);
            process.start(group);
        }
        awaitUp();
    }

    private void startIn(List<ApplicationProcess> processes, List<ClientRole> roles)
            throws ClusterException, IOException, InterruptedException {
        for (var process : processes) for (var role : roles) if (process.has(role.library())) process.start(role);
        awaitUp();
    }

    private void awaitUp() throws ClusterException, InterruptedException {
        boolean areUp = Polling.until(STARTS_WITHIN, START_POLL, () -> {
            var _ = read();
            return all.stream().allMatch(ApplicationProcess::isUp);
        });
        if (!areUp) throw new ClusterException("an application did not start its clients", logsHint());
    }

    private String logsHint() {
        return "the applications' logs are in " + launch.directory();
    }

    /// Shuts the clients of these roles down, without waiting. A producer first finishes its current messages.
    public void stop(Predicate<ClientRole> isStopped) throws IOException {
        for (var process : all) for (var role : process.roles()) if (isStopped.test(role)) process.stop(role);
    }

    /// Waits until the clients of these roles that were stopped or replaced have shut down.
    public void awaitStopped(List<ClientRole> roles) throws ClusterException, InterruptedException {
        boolean areDown = Polling.until(GRACE_PERIOD, START_POLL, () -> {
            var _ = read();
            return all.stream().noneMatch(process -> roles.stream().anyMatch(process::isStopping));
        });
        if (!areDown) throw new ClusterException("an application did not shut down its clients", logsHint());
    }

    /// Makes the producers send only messages that need no retry and no transaction check.
    public void calm() throws IOException {
        for (var process : producers) process.calm();
    }

    /// Stops a process cleanly, or kills it if `isCrash`, starts it again, and waits until its clients are running.
    public void restart(ApplicationProcess process, boolean isCrash)
            throws ClusterException, IOException, InterruptedException {
        var roles = process.roles().stream().map(ClientRole::name).collect(Collectors.toSet());
        timeline.add(new RunTimeline.Restart(process.name(), roles, isCrash, LedgerEntry.nowMicros()));
        if (!isCrash && !process.shutDown(GRACE_PERIOD))
            throw new ClusterException(
                    process.name() + " did not shut down within " + GRACE_PERIOD.toSeconds() + " s", logsHint());
        process.kill();
        process.readInto(ledger);
        process.relaunch();
        awaitUp();
    }

    /// Brings the ledger up to date, and returns it. Consumers are read first, so that each received message is known.
    public ClientLedger read() throws ClusterException {
        for (var process : Stream.concat(consumers.stream(), producers.stream()).toList()) {
            if (!process.isAlive())
                throw new ClusterException(
                        "the application " + process.name() + " exited", "its log is " + process.logFile());
            try {
                process.readInto(ledger);
            } catch (IOException e) {
                throw new ClusterException(
                        "the ledger of " + process.name() + " cannot be read: " + e.getMessage(), logsHint(), e);
            }
        }
        return ledger;
    }

    /// Returns the judgements of the waits so far that `isWanted` accepts.
    public List<JudgedWait> judge(Predicate<MessageWait> isWanted) throws ClusterException {
        long nowMicros = LedgerEntry.nowMicros();
        var _ = read();
        return judge.judge(nowMicros, isWanted);
    }

    /// Returns the waits that are not over.
    public List<MessageWait> open() throws ClusterException {
        long nowMicros = LedgerEntry.nowMicros();
        var _ = read();
        return judge.open(nowMicros);
    }

    /// Returns the clients with a message that has been waiting without an excuse for longer than `tolerated`. One
    /// that has waited for over a minute counts as lost, and no longer holds up the run.
    public Set<String> behind(Duration tolerated) throws ClusterException {
        return judge(wait -> !wait.isOver()).stream()
                .filter(wait -> wait.countedMicros() > TimeUnit.MICROSECONDS.convert(tolerated))
                .filter(wait -> wait.countedMicros() < LOST_AFTER_MICROS)
                .map(wait -> wait.waited().role().client())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Waits until clients that have just started have caught up, and returns the readers and producers that have not.
    public Set<String> awaitWorking(Duration within) throws ClusterException, InterruptedException {
        return Polling.poll(within, POLL, this::starting, Set::isEmpty);
    }

    private Set<String> starting() throws ClusterException {
        var starting = new TreeSet<String>();
        for (var wait : open()) {
            var expected = wait.stage() == MessageWait.Stage.RETRY ? wait.role().retryDelay() : Duration.ZERO;
            if (wait.micros() > TimeUnit.MICROSECONDS.convert(expected.plus(WORKING_DELAY))) starting.add(wait.who());
        }
        for (var reader : ledger.readers()) if (reader.receivedIds().isEmpty()) starting.add(reader.name());
        return starting;
    }

    /// Waits, up to a timeout, until every message of the accepted topics has been acknowledged, decided and consumed.
    public void awaitConsumed(Predicate<String> isTopic, Duration within)
            throws ClusterException, InterruptedException {
        Polling.until(
                within,
                POLL,
                () -> open().stream().noneMatch(wait -> isTopic.test(wait.role().topic()))
                        && ledger.messages().stream()
                                .noneMatch(message -> message.isUndecided()
                                        && isTopic.test(message.producer().topic())));
    }

    /// Stops the producers, and waits up to a timeout until everything is consumed.
    public void finish(Duration within) throws ClusterException, IOException, InterruptedException {
        stop(role -> role.kind().isProducer());
        Thread.sleep(POLL);
        awaitConsumed(_ -> true, within);
    }

    /// Judges the run. `others` are the violations that the ledger does not show.
    public PromiseVerdict verdict(List<PromiseBreach> others) throws ClusterException {
        return PromiseVerdict.of(read(), timeline, LedgerEntry.nowMicros(), others);
    }

    @Override
    public void close() {
        all.forEach(ApplicationProcess::kill);
    }
}
