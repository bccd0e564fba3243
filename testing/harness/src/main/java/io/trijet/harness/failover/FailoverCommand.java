// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.SecurityOptions;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.cluster.TemporaryPlace;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet failover`: what a switch to another leader costs, measured again and again.
@Command(
        name = "failover",
        header = "Measure what a failover costs clients",
        description = {
            "Strikes the busiest leader of a raft cluster of its own, again and again, while the unmodified official",
            "client sends and consumes with its default settings; measures the outage and reads everything back.",
            "A trial ends when the consumer is back at the struck queues: without --restart that takes the client's",
            "next route poll, up to 30 s, unless there is --one-address.",
            "Progress on standard error. Exit code 0: nothing acknowledged was lost, reordered, different between",
            "replicas or skipped by the consumer, and one leader per term; 1: not, no trial counted, or one could not",
            "be finished."
        })
public final class FailoverCommand implements Callable<Integer> {
    private static final int MOST_TRIALS = 1_000;
    private static final String HINT = "./trijet failover --help explains them";

    @Mixin
    private Output output = new Output();

    @Option(
            names = "--fault",
            required = true,
            paramLabel = "FAULT",
            description = {
                "kill (kill -9), pause (SIGSTOP), rolling (all nodes restarted one by one), late (it answers the",
                "other nodes 100 ms late), late-fsync (its fsync takes 100 ms more; needs root and strace),",
                "one-of-three-zones (it goes dark), or larger-of-two-zones (it goes dark, and trijet recover follows)"
            })
    private FailoverFault fault = FailoverFault.KILL;

    @Option(names = "--trials", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int trials = 20;

    @Option(names = "--nodes", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int nodes = 3;

    @Option(
            names = {"--broker-names", "--groups"},
            paramLabel = "N",
            description = "broker names of the cluster (default: as up)")
    private Optional<Integer> groups = Optional.empty();

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "threads that each send one message after the other (default: ${DEFAULT-VALUE})")
    private int threads = 8;

    @Option(
            names = "--send-pause",
            paramLabel = "MILLIS",
            description = "pause of a thread after each message, which leaves the machine some air"
                    + " (default: ${DEFAULT-VALUE})")
    private long sendPauseMillis = 2;

    @Option(
            names = "--poll-name-server",
            paramLabel = "MILLIS",
            description = "the client's interval between two route polls (default: the client's own, 30 s)")
    private Optional<Integer> pollNameServer = Optional.empty();

    @Option(names = "--restart", description = "kill: start the dead node again at once, not only after the trial")
    private boolean restart;

    @Option(
            names = "--pause-seconds",
            paramLabel = "S",
            description = "pause: for how long (default: ${DEFAULT-VALUE})")
    private long pauseSeconds = 60;

    @Option(names = "--watchdog", description = "pause: a watchdog kills the hung node, and it is started again")
    private boolean watchdog;

    @Option(
            names = "--observe-seconds",
            paramLabel = "S",
            description = "how long to send on after the fault, at least (default: ${DEFAULT-VALUE})")
    private long observeSeconds = 8;

    @Option(
            names = "--one-address",
            paramLabel = "BALANCER",
            description = "clients come through a load balancer: builtin, haproxy, or none (default)")
    private Entrance.Kind balancer = Entrance.Kind.NONE;

    @Option(
            names = "--all-clients",
            description = "also measure an ordered producer, push, ordered and POP consumers, and clients of version 5")
    private boolean allClients;

    @Option(
            names = "--clients-pause",
            paramLabel = "MILLIS",
            description = "--all-clients: pause of their producers after each message (default: ${DEFAULT-VALUE})")
    private long clientsPauseMillis = 20;

    @Mixin
    private TemporaryPlace place = new TemporaryPlace();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    private boolean isFinished = true;

    @Override
    public Integer call() throws Failure, InterruptedException, IOException {
        var shape = Failure.checked(this::shape, HINT);
        var settings = Failure.checked(this::settings, HINT);
        output.tell("starting a cluster of " + shape.describe() + " ...");
        var below = place.path();
        List<TrialResult> results;
        try (var files = security.open(below);
                var entrance = new Entrance(balancer)) {
            var directory = TemporaryCluster.place(below, "trijet-failover-");
            var keys = new HashMap<>(files.security().settings());
            keys.putAll(entrance.settings());
            keys.putAll(fault.settings());
            var setup =
                    new Trial.Setup(shape, directory, keys, fault == FailoverFault.LATE, NodeCommand.ofThisProcess());
            results = Trial.run(
                    setup,
                    output::tell,
                    trial -> trials(new FailoverTrial(trial, settings, entrance.open(trial.cluster()))));
        }
        var report = Report.of(output.typed(), shape.describe(), client(), results);
        output.print(report, report::toText);
        boolean isSound = report.summary().sound() && report.summary().counted() > 0;
        return isSound && isFinished ? ExitCode.DONE : ExitCode.NO;
    }

    private List<TrialResult> trials(FailoverTrial trial) throws Failure, IOException, InterruptedException {
        var results = new ArrayList<TrialResult>();
        for (int number = 1; isFinished && number <= trials; number++) {
            results.add(trial(trial, number));
            output.tell(line(results.getLast()));
        }
        return results;
    }

    /// One that cannot be finished is the last: the cluster is not what the next would need.
    private TrialResult trial(FailoverTrial trial, int number) throws Failure, IOException, InterruptedException {
        try {
            return trial.run(number);
        } catch (ClusterException e) {
            isFinished = false;
            return TrialResult.voided(number, "it could not be finished: " + e.getMessage());
        }
    }

    private ClusterShape shape() {
        var mode = ClusterMode.RAFT;
        return new ClusterShape(mode, nodes, groups.orElse(mode.defaultGroups()), ClusterPlan.Flush.SYNC);
    }

    private FailoverTrial.Settings settings() {
        if (trials < 1 || trials > MOST_TRIALS)
            throw new IllegalArgumentException("--trials is 1 to " + MOST_TRIALS + ", not " + trials);
        if (threads < 1 || threads > 128) throw new IllegalArgumentException("--threads is 1 to 128, not " + threads);
        if (fault == FailoverFault.LATE_FSYNC && !Prerequisite.STRACE.isMet())
            throw new IllegalArgumentException("--fault late-fsync needs " + Prerequisite.STRACE.text());
        if (sendPauseMillis < 0 || clientsPauseMillis < 0 || pauseSeconds < 1 || observeSeconds < 1)
            throw new IllegalArgumentException(
                    "--send-pause and --clients-pause are at least 0, --pause-seconds and --observe-seconds at least 1");
        if (!fault.settings().isEmpty() && nodes != 3)
            throw new IllegalArgumentException("--fault " + fault + " needs --nodes 3");
        if (restart && fault != FailoverFault.KILL)
            throw new IllegalArgumentException("--restart belongs to --fault kill");
        if (watchdog && fault != FailoverFault.PAUSE)
            throw new IllegalArgumentException("--watchdog belongs to --fault pause");
        var poll = pollNameServer.map(OptionalInt::of).orElse(OptionalInt.empty());
        return new FailoverTrial.Settings(
                fault,
                new SendingApplication.Pace(threads, Duration.ofMillis(sendPauseMillis), poll),
                Duration.ofSeconds(observeSeconds),
                Duration.ofSeconds(pauseSeconds),
                restart,
                watchdog,
                allClients ? Optional.of(Duration.ofMillis(clientsPauseMillis)) : Optional.empty());
    }

    private static String line(TrialResult result) {
        if (!result.counts()) return "trial " + result.trial() + " is void: " + result.voided();
        var why = result.failedSends() == 0 ? "" : " (" + result.firstError() + ")";
        return "trial " + result.trial() + ": gap " + result.longestGapMillis() + " ms, failed sends "
                + result.failedSends() + why + ", groups " + result.groups() + ", phases " + result.phases() + ", lost "
                + result.proof().lost() + ", " + result.consumer()
                + (result.allClients().longestGapMillis().isEmpty() ? "" : ", " + result.allClients())
                + (result.latencies() == null ? "" : ", " + result.latencies());
    }

    private String client() {
        return "official client, " + threads + " threads, pause " + sendPauseMillis + " ms, route polls "
                + pollNameServer.map(millis -> "every " + millis + " ms").orElse("as by default")
                + (balancer == Entrance.Kind.NONE
                        ? ""
                        : ", one address (" + balancer.name().toLowerCase(Locale.ROOT) + ")");
    }
}
