// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab;

import io.trijet.harness.balancer.OneAddress;
import io.trijet.harness.bug.BugCommand;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.PortBlock;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.harness.cluster.SecurityOptions;
import io.trijet.harness.cluster.StartLine;
import io.trijet.harness.cluster.StartWait.WaitPolicy;
import io.trijet.lab.http.ListenAddress;
import io.trijet.tools.cli.CommandLineProgram;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The commands `trijet up` and `trijet lab`. Both run until Ctrl-C.
@Command(
        name = "trijet",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        subcommands = {Main.Up.class, Main.Empty.class})
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        System.exit(CommandLineProgram.parserOf(new Main()).execute(arguments));
    }

    /// The options shared by `trijet up` and `trijet lab`.
    static final class Place {
        @Option(names = "--data", paramLabel = "DIR", description = "data directory (default: ${DEFAULT-VALUE})")
        Path data = Path.of("data");

        @Option(names = "--fresh", description = "discard the existing cluster in the data directory")
        boolean fresh;

        @Option(
                names = "--first-port",
                paramLabel = "PORT",
                description =
                        "use a block of " + PortBlock.SIZE + " ports starting at PORT instead of 8070 (lab, HTTP),"
                                + " 8081 (gRPC), 9876 (name servers), 10911 (brokers); the load balancer takes free ports outside it")
        Optional<Integer> firstPort = Optional.empty();

        @Option(
                names = "--listen",
                paramLabel = "ADDRESS",
                description = "listen address of the lab's HTTP server (default: ${DEFAULT-VALUE});"
                        + " a non-loopback address requires --users or a token")
        String listen = NodePlan.HOST;

        @Option(
                names = "--token-file",
                paramLabel = "FILE",
                description = "file with the token (at least 16 characters) that every request to the lab must present")
        Optional<Path> tokenFile = Optional.empty();

        @Option(
                names = {"--broker-names", "--groups"},
                paramLabel = "N",
                description = "number of broker names in a new cluster, in mode raft")
        Optional<Integer> shardCount = Optional.empty();

        @Option(names = "--no-watchdog", description = "do not kill a node whose event loop has stopped responding")
        boolean noWatchdog;

        @Option(names = "--no-restart", description = "do not restart a node that crashed")
        boolean noRestart;

        @Option(
                names = "--no-faults",
                description = "connect the nodes to each other directly; network faults cannot be injected")
        boolean noFaults;

        @Mixin
        SecurityOptions security = new SecurityOptions();

        Lab open(ClusterPlan.Flush flush, Optional<OneAddress> oneAddress)
                throws ClusterException, InterruptedException {
            // The official client logs through its own shaded logback. Put its log next to the nodes' logs,
            // and keep only what matters.
            System.setProperty(
                    "rocketmq.log.root", data.resolve("logs").toAbsolutePath().toString());
            System.setProperty("rocketmq.log.level", "warn");
            var settings = new Lab.Settings(
                    data,
                    ports(),
                    entrance(),
                    NodeCommand.ofThisProcess(),
                    new Lab.Forming(flush, shardCount, security.options()),
                    new Lab.Supervision(!noWatchdog, !noRestart, !noFaults),
                    oneAddress);
            return Lab.open(settings, fresh);
        }

        Overview overview() throws ClusterException {
            return new Overview(entrance().url(ports().lab()), tokenFile, found());
        }

        private ListenAddress entrance() throws ClusterException {
            boolean hasUsers =
                    security.options().users() || (!fresh && found().user().isPresent());
            return ListenAddress.of(listen, tokenFile, hasUsers);
        }

        private ClusterSecurity found() {
            return ClusterSecurity.in(ClusterDirectory.securityOf(data));
        }

        PortPlan ports() {
            return firstPort.map(PortPlan::startingAt).orElseGet(PortPlan::standard);
        }
    }

    /// The command `trijet up`, which starts the lab and a cluster.
    @Command(
            name = "up",
            header = "Start a cluster on this machine, and the lab on http://localhost:8070",
            description = "Starts a cluster on this machine and the lab that monitors it. Runs until Ctrl-C.")
    static final class Up implements Callable<Integer> {
        @Mixin
        Place place = new Place();

        @Option(
                names = "--mode",
                paramLabel = "MODE",
                description = "single, async, sync or raft (default: the mode of the existing cluster, or raft)")
        Optional<String> mode = Optional.empty();

        @Option(
                names = "--nodes",
                paramLabel = "N",
                description = "number of nodes (default: 1 in mode single, otherwise 3)")
        Optional<Integer> nodes = Optional.empty();

        @Option(
                names = "--flush",
                paramLabel = "WHEN",
                description = "sync: acknowledge a message after fsync; async: after it is written (default: sync)")
        Optional<ClusterPlan.Flush> flush = Optional.empty();

        @Option(
                names = "--no-balancer",
                description = "mode raft: advertise each node's address in routes instead of one load balancer address")
        boolean noBalancer;

        /// The port block reserved for the load balancer, held for the life of the process.
        private Optional<PortBlock> balancerPorts = Optional.empty();

        @Override
        public Integer call() throws ClusterException, InterruptedException {
            long began = System.nanoTime();
            var plan = plan();
            System.err.println("trijet: starting " + plan.shape().describe() + " ...");
            var oneAddress = oneAddress(plan);
            var lab = place.open(plan.flush(), oneAddress);
            closeAtExit(lab);
            var leaders = start(lab, plan);
            double seconds = (System.nanoTime() - began) / 1e9;
            System.out.print(place.overview().cluster(plan, oneAddress, leaders, seconds));
            System.out.flush();
            new CountDownLatch(1).await();
            return 0;
        }

        /// Returns the load balancer's ports; empty if it is disabled or the mode is not raft. With
        /// `--first-port`, the ports come from a separate free range, because the cluster's range has none to
        /// spare.
        private Optional<OneAddress> oneAddress(ClusterPlan plan) throws ClusterException {
            if (noBalancer || !plan.mode().electsLeaders()) return Optional.empty();
            if (place.firstPort.isEmpty()) return Optional.of(OneAddress.standard());
            balancerPorts = Optional.of(PortBlock.claimOutside(place.firstPort.get()));
            return balancerPorts.map(block -> OneAddress.startingAt(block.first()));
        }

        /// Builds the cluster plan from the command-line options. Omitted options default to those of the
        /// directory's existing cluster.
        private ClusterPlan plan() throws ClusterException {
            var found = place.fresh
                    ? Optional.<ClusterDirectory.Identity>empty()
                    : new ClusterDirectory(place.data).identity();
            try {
                var shape = found.map(ClusterDirectory.Identity::shape);
                var wanted = mode.map(ClusterMode::parse)
                        .or(() -> shape.map(ClusterShape::mode))
                        .orElse(ClusterMode.RAFT);
                var same = shape.filter(known -> known.mode() == wanted);
                var asked = new ClusterShape(
                        wanted,
                        nodes.or(() -> same.map(ClusterShape::nodes)).orElse(wanted.defaultNodes()),
                        place.shardCount
                                .or(() -> same.map(ClusterShape::shardCount))
                                .orElse(wanted.defaultShards()),
                        flush.or(() -> shape.map(ClusterShape::flush)).orElse(ClusterPlan.Flush.SYNC));
                return ClusterPlan.of(asked, place.data, place.ports());
            } catch (IllegalArgumentException e) {
                throw new ClusterException(String.valueOf(e.getMessage()), "./trijet up --help lists the options", e);
            }
        }

        /// Starts the cluster, and returns the leader of each shard that has one. Waits for the nodes without a
        /// timeout, unless one exits or the user presses Ctrl-C.
        private static Map<String, String> start(Lab lab, ClusterPlan plan)
                throws ClusterException, InterruptedException {
            try (var line = StartLine.onError()) {
                var waitPolicy = WaitPolicy.endless(line);
                lab.startAll(plan, waitPolicy);
                return leaders(lab, waitPolicy);
            }
        }

        private static Map<String, String> leaders(Lab lab, WaitPolicy waitPolicy) throws InterruptedException {
            try {
                lab.awaitLeader(waitPolicy);
                return lab.leaders();
            } catch (ClusterException e) {
                System.err.println("trijet: " + e.getMessage() + "\n  " + e.hint());
                return Map.of();
            }
        }
    }

    /// The command `trijet lab`, which starts the lab without nodes.
    @Command(
            name = "lab",
            header = "Start the lab without nodes, or demonstrate a classic bug (lab bug 1..5)",
            subcommands = BugCommand.class,
            description = "Starts the lab without nodes. Build the cluster step by step with the lab's HTTP endpoints.")
    static final class Empty implements Callable<Integer> {
        @Mixin
        Place place = new Place();

        @Override
        public Integer call() throws ClusterException, InterruptedException {
            closeAtExit(place.open(ClusterPlan.Flush.SYNC, Optional.empty()));
            System.out.print(place.overview().empty());
            System.out.flush();
            new CountDownLatch(1).await();
            return 0;
        }
    }

    private static void closeAtExit(Lab lab) {
        Runnable stop = () -> {
            lab.close();
            System.err.println("trijet: stopped; the data is kept for the next start");
        };
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "close-lab"));
    }
}
