// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.BenchOptions.Client;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.LabPause;
import io.trijet.harness.peer.KafkaCluster;
import io.trijet.harness.peer.PeerOption;
import io.trijet.harness.peer.PeerProduct;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClientTls;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet bench`: measures send throughput, latency and CPU cost. Exits with code 1 unless every send is acknowledged.
public abstract class BenchCommand implements Callable<Integer> {
    @Mixin
    private BenchOptions own = new BenchOptions();

    @Option(
            names = "--namesrv",
            paramLabel = "HOST:PORT;...",
            description = "measure the existing cluster behind these name servers instead of starting one")
    private Optional<String> nameServers = Optional.empty();

    @Option(
            names = "--pids",
            paramLabel = "PID",
            split = ",",
            description = "with --namesrv: the broker processes on this machine, to measure their CPU time")
    private List<Long> pids = List.of();

    @Option(names = "--messages", paramLabel = "N", description = "default: 100000; with --compare 1000000")
    private Optional<Long> messages = Optional.empty();

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "official client: number of threads that send synchronously (default: 128)")
    private Optional<Integer> threads = Optional.empty();

    @Option(
            names = "--window",
            paramLabel = "W",
            description = "sends in flight; the official client then sends"
                    + " asynchronously (default for the lean client: 128)")
    private Optional<Integer> window = Optional.empty();

    @Option(names = "--batch", paramLabel = "B", description = "messages per send (default: ${DEFAULT-VALUE})")
    private int batch = 1;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "messages per second; latency is then measured from"
                    + " each send's scheduled time (default: unlimited)")
    private long rate;

    @Option(
            names = "--warmup",
            paramLabel = "N",
            description = "warm-up messages sent before the measurement (default: a quarter of --messages)")
    private Optional<Long> warmup = Optional.empty();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "default: ${DEFAULT-VALUE}")
    private String topic = "trijet-bench";

    @Option(
            names = "--beside",
            paramLabel = "WHAT=N",
            description = {
                "measure twice, alone and with one of these background loads, and report the ratios:",
                "idle=N (connections), slow=N (connections that do not read responses),",
                "waiting=N (consumers), backlog=N (MiB that consumers read concurrently),",
                "replica=N (MiB of log that a new replica catches up on),",
                "runaway=N (sends that another user keeps in flight),",
                "limited=N (the same, with a quota of N messages per second)"
            })
    private Optional<String> beside = Optional.empty();

    @Option(
            names = "--topics",
            paramLabel = "N",
            description = "number of topics, used round-robin: TOPIC-0, TOPIC-1, ... (default: ${DEFAULT-VALUE})")
    private int topics = 1;

    @Option(
            names = "--delivered",
            description = "run a consumer on each queue and report the latency from acknowledgement to delivery")
    private boolean delivered;

    @Option(
            names = "--floor",
            description = "then send the same load to a program that only receives, writes and fsyncs it three times,"
                    + " and report the ratios")
    private boolean isBesideFloor;

    @Mixin
    private LabPause lab = new LabPause();

    /// The settings for comparing replication modes.
    protected record ComparisonOptions(
            SpeedPass.Options speed,
            ClusterPlan.Flush flush,
            Path below,
            Optional<Path> rocketMq,
            Output output,
            PrintWriter progress,
            LabPause lab) {}

    private static final int IN_FLIGHT = 128;
    private static final long MESSAGES = 100_000;
    private static final long MESSAGES_COMPARED = 1_000_000;

    @Override
    public Integer call() throws Failure, InterruptedException {
        if (isBesideFloor && (own.isAgainstEarlierBuild() || isComparing() || beside.isPresent()))
            throw new Failure(ExitCode.USAGE, "--floor measures one load", "omit --against, --compare and --beside");
        if (own.isAgainstEarlierBuild()) return own.measureBothBuilds();
        var plan = plan();
        var background = Failure.checked(() -> beside.map(BackgroundLoadOption::parse), BenchOptions.HINT);
        if (isKafka()) return measureKafka(plan);
        return isComparing() ? compare(plan) : measure(plan, background);
    }

    /// Returns whether a comparison of replication modes was requested.
    protected abstract boolean isComparing();

    protected abstract int compare(ComparisonOptions what) throws Failure, InterruptedException;

    private boolean isKafka() throws Failure {
        return own.peer.product().filter(PeerProduct.KAFKA::equals).isPresent();
    }

    private int compare(LoadPlan plan) throws Failure, InterruptedException {
        if (nameServers.isPresent())
            throw new Failure(ExitCode.USAGE, "--compare starts its own clusters", "leave --namesrv away");
        if (own.hasCustomShape()
                || batch > 1
                || rate > 0
                || topics > 1
                || delivered
                || beside.isPresent()
                || own.client == Client.GRPC
                || own.security.isRequested())
            throw new Failure(
                    ExitCode.USAGE,
                    "--compare runs each mode with its defaults, without batching or a rate limit",
                    "omit --nodes, --groups, --batch, --rate, --topics,"
                            + " --delivered, --beside, --client grpc, --users and --tls");
        var speed = new SpeedPass.Options(plan.messages(), own.size, plan.inFlight(), own.client == Client.LEAN);
        var peer = own.peer.rocketMqFor("--compare");
        var jars = peer.isPresent() ? Optional.of(PeerOption.jars(peer.get(), own.output)) : Optional.<Path>empty();
        return compare(new ComparisonOptions(speed, own.flush, own.below, jars, own.output, own.err(), lab));
    }

    private int measure(LoadPlan plan, Optional<BackgroundLoadOption> background) throws Failure, InterruptedException {
        try (var files = own.security.open(own.below);
                var target = target(files.security())) {
            rejectUnsupportedSecurity();
            var admin = Connections.admin(target.nameServers());
            Topics.create(admin, plan, own.queues, topics > 1 ? own.progress() : Progress.NONE);
            try (var load = load(target, plan, admin);
                    var deliveries = delivered ? DeliveryTimes.begin(admin, topic, own.queues) : null) {
                var run = run(target, load, plan, Optional.ofNullable(deliveries));
                return background.isPresent()
                        ? measureBeside(run, background.get(), background.get().background(admin, plan, target.own()))
                        : measureAlone(run, plan);
            }
        }
    }

    private BenchRun run(BenchTarget target, Load load, LoadPlan plan, Optional<DeliveryTimes> deliveries) {
        long unmeasured = warmup.orElse(plan.messages() / 4);
        return new BenchRun(target, load, plan, unmeasured, own.progress(), deliveries, BenchReport.Machine.here());
    }

    private int measureKafka(LoadPlan plan) throws Failure, InterruptedException {
        var jars = PeerOption.jars(PeerProduct.KAFKA, own.output);
        own.output.report("starting Apache Kafka ...");
        try (var cluster = KafkaCluster.start(own.below, jars, own.queues, Flush.ASYNC);
                var load = KafkaLoad.start(cluster, jars, topic, own.queues)) {
            return measureAlone(run(BenchTarget.of(cluster), load, plan, Optional.empty()), plan);
        }
    }

    /// Rejects authentication and TLS if the minimal built-in client or a background load is used, because these
    /// write pre-encoded requests to plain sockets.
    private void rejectUnsupportedSecurity() throws Failure {
        boolean isBare = own.client == Client.LEAN || beside.isPresent();
        if (isBare && (OwnCredentials.areKnown() || ClientTls.isOn()))
            throw new Failure(
                    ExitCode.USAGE,
                    "--client lean and --beside support neither authentication nor TLS",
                    "omit them, or measure a cluster without users and TLS");
    }

    private int measureAlone(BenchRun run, LoadPlan plan) throws Failure, InterruptedException {
        var report = run.measure(own.output.originalCommand());
        if (isBesideFloor) return measureFloor(report, plan);
        own.output.print(report, report::toText);
        return report.outcomes().acknowledged() == plan.messages() ? ExitCode.DONE : ExitCode.NO;
    }

    private int measureFloor(BenchReport measured, LoadPlan plan) throws Failure, InterruptedException {
        own.output.report("measuring the floor ...");
        try (var load = FloorLoad.start(own.below, FloorOptions.plain(1))) {
            var floor = run(load.target(), load, plan, Optional.empty()).measure(own.output.originalCommand());
            var report = new FloorReport(measured, floor);
            own.output.print(report, report::toText);
            return report.isAllAcknowledged() ? ExitCode.DONE : ExitCode.NO;
        } catch (Failure e) {
            // Print the main result anyway, because it may have taken minutes to measure.
            own.output.print(measured, measured::toText);
            throw e;
        }
    }

    private int measureBeside(BenchRun run, BackgroundLoadOption what, BackgroundLoad background)
            throws Failure, InterruptedException {
        try (background) {
            own.output.report("preparing " + what.describe() + " ...");
            background.prepare();
            var report = run.measureBeside(what, background, own.output.originalCommand());
            own.output.print(report, report::toText);
            return report.isAllAcknowledged() ? ExitCode.DONE : ExitCode.NO;
        }
    }

    /// Validates the options and returns the load plan. Called before any process is started.
    private LoadPlan plan() throws Failure {
        if (isKafka()) KafkaOptions.check(own.parseResult());
        if (threads.isPresent() && window.isPresent())
            throw new Failure(ExitCode.USAGE, "specify --threads or --window, not both", BenchOptions.HINT);
        if (delivered && topics > 1)
            throw new Failure(ExitCode.USAGE, "--delivered supports only one topic", "leave --topics away");
        if (nameServers.isPresent() && (own.security.isRequested() || own.peer.isAsked()))
            throw new Failure(
                    ExitCode.USAGE,
                    "--users, --tls and --peer apply only to a cluster that this command starts",
                    "for an existing cluster, set the user in TRIJET_CREDENTIALS, and TRIJET_TLS_TRUST for TLS");
        own.check();
        if (own.client == Client.GRPC && (batch > 1 || window.isPresent() || delivered || nameServers.isPresent()))
            throw new Failure(
                    ExitCode.USAGE,
                    "version 5 clients send one message at a time,"
                            + " and can only be measured on a cluster that this command starts",
                    "omit --batch, --window, --delivered and --namesrv");
        if (threads.isPresent() && own.client == Client.LEAN)
            throw new Failure(
                    ExitCode.USAGE, "the lean client takes --window, not --threads", "--window " + threads.get());
        long count = messages.orElse(isComparing() ? MESSAGES_COMPARED : MESSAGES);
        int inFlight = threads.or(() -> window).orElse(IN_FLIGHT);
        return Failure.checked(
                () -> new LoadPlan(topic, topics, count, own.size, batch, inFlight, rate), BenchOptions.HINT);
    }

    private BenchTarget target(ClusterSecurity protection) throws Failure, InterruptedException {
        if (nameServers.isEmpty()) return own.start(protection);
        Connections.parseNameServers(nameServers.get());
        return BenchTarget.running(nameServers.get(), pids);
    }

    private Load load(BenchTarget target, LoadPlan plan, ClusterAdmin admin) throws Failure {
        return switch (own.client) {
            case GRPC -> GrpcLoad.start(target, plan);
            case OFFICIAL -> OfficialLoad.start(target, window.isPresent());
            case LEAN -> new LeanLoad(admin);
        };
    }
}
