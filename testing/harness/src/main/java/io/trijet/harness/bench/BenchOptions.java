// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.Progress.ProgressBar;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.SecurityOptions;
import io.trijet.harness.earlier.EarlierBuildOption;
import io.trijet.harness.peer.PeerOption;
import io.trijet.harness.peer.PeerProduct;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// Options of both `bench` and `bench consume`: which cluster is started to be measured, ours in one of its modes or
/// RocketMQ as it stands for that mode, what its messages are, and how all that is said.
final class BenchOptions {
    static final String HINT = "./trijet bench --help explains them";

    @Mixin
    final Output output = new Output();

    @Mixin
    final SecurityOptions security = new SecurityOptions();

    @Mixin
    final PeerOption peer = new PeerOption();

    @Mixin
    private EarlierBuildOption earlier = new EarlierBuildOption();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "single, async, sync or raft (default: ${DEFAULT-VALUE})")
    private String mode = "sync";

    @Option(names = "--nodes", paramLabel = "N", description = "nodes of the cluster (default: 1 in single, else 3)")
    private Optional<Integer> nodes = Optional.empty();

    @Option(
            names = {"--broker-names", "--groups"},
            paramLabel = "N",
            description = "broker names of the cluster, in raft (default: as up)")
    private Optional<Integer> groups = Optional.empty();

    @Option(
            names = "--flush",
            paramLabel = "WHEN",
            description = "sync: to the disk before the answer; async: after (default: sync)")
    ClusterPlan.Flush flush = ClusterPlan.Flush.SYNC;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "where the cluster's directory is made (default: the system's temporary directory)")
    Path below = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--size", paramLabel = "BYTES", description = "of a body (default: ${DEFAULT-VALUE})")
    int size = 1_024;

    @Option(names = "--queues", paramLabel = "N", description = "queues of the topic (default: ${DEFAULT-VALUE})")
    int queues = 8;

    @Option(
            names = "--client",
            paramLabel = "CLIENT",
            description = {
                "official; grpc: the official one of version 5, beside --peer rocketmq with its proxy (mode single);",
                "or, to send, lean: our own, which costs little (default: official)"
            })
    Client client = Client.OFFICIAL;

    @Option(names = "--no-progress", description = "show no progress on standard error")
    private boolean noProgress;

    /// Client that talks to the brokers: RocketMQ's official one, that of version 5, or our own.
    enum Client {
        OFFICIAL,
        GRPC,
        LEAN
    }

    /// Where progress is shown, if at all.
    PrintWriter err() {
        return noProgress
                ? new PrintWriter(Writer.nullWriter())
                : command.commandLine().getErr();
    }

    Progress progress() {
        return ProgressBar.on(err());
    }

    /// The options that were given.
    ParseResult typed() {
        return command.commandLine().getParseResult();
    }

    boolean isAgainstEarlierBuild() {
        return earlier.isAsked();
    }

    /// The same command with both builds.
    int measureBothBuilds() throws Failure, InterruptedException {
        return earlier.run(typed().originalArgs(), output);
    }

    /// True if it is to be another than the mode's usual cluster.
    boolean isShaped() {
        return nodes.isPresent() || groups.isPresent();
    }

    /// Checks what goes together before anything is started.
    void check() throws Failure {
        if (security.isAsked() && peer.isAsked())
            throw new Failure(
                    ExitCode.USAGE, "--users and --tls are for a cluster of this command's own", "leave --peer away");
        if (peer.isAsked() && isShaped())
            throw new Failure(
                    ExitCode.USAGE,
                    "--peer starts the peer's cluster as it is in that mode",
                    "leave --nodes and --broker-names away");
        if (peer.isAsked() && client == Client.GRPC && ClusterMode.parse(mode) != ClusterMode.SINGLE)
            throw new Failure(
                    ExitCode.USAGE, "RocketMQ's proxy has one broker inside it, as in mode single", "--mode single");
    }

    BenchTarget start(ClusterSecurity protection) throws Failure, InterruptedException {
        var shape = Failure.checked(this::shape, HINT);
        if (peer.rocketMqFor("this").isPresent()) {
            var jars = PeerOption.jars(PeerProduct.ROCKETMQ, output);
            output.tell("starting Apache RocketMQ as in mode " + shape.mode().word() + " ...");
            return BenchTarget.of(
                    client == Client.GRPC
                            ? RocketMqCluster.startWithProxy(shape, below, jars)
                            : RocketMqCluster.start(shape, below, jars));
        }
        output.tell("starting a cluster of " + shape.describe() + " ...");
        return BenchTarget.start(shape, below, protection);
    }

    private ClusterShape shape() {
        var wanted = ClusterMode.parse(mode);
        return new ClusterShape(
                wanted, nodes.orElse(wanted.defaultNodes()), groups.orElse(wanted.defaultGroups()), flush);
    }
}
