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

/// Options shared by `bench` and `bench consume`: the cluster to start (Trijet in one of its modes, or the equivalent
/// RocketMQ setup), the messages, and the output format.
final class BenchOptions {
    static final String HINT = "see ./trijet bench --help";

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

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "number of nodes (default: 1 in mode single, otherwise 3)")
    private Optional<Integer> nodes = Optional.empty();

    @Option(
            names = {"--broker-names", "--groups"},
            paramLabel = "N",
            description = "number of broker names, in mode raft (default: the same as trijet up)")
    private Optional<Integer> shardCount = Optional.empty();

    @Option(
            names = "--flush",
            paramLabel = "WHEN",
            description = "sync: fsync before the response; async: after it (default: sync)")
    ClusterPlan.Flush flush = ClusterPlan.Flush.SYNC;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "parent directory for the cluster's data (default: the system's temporary directory)")
    Path below = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--size", paramLabel = "BYTES", description = "size of a message body (default: ${DEFAULT-VALUE})")
    int size = 1_024;

    @Option(
            names = "--queues",
            paramLabel = "N",
            description = "number of queues in the topic (default: ${DEFAULT-VALUE})")
    int queues = 8;

    @Option(
            names = "--client",
            paramLabel = "CLIENT",
            description = {
                "official: the remoting client; grpc: the official version 5 client,"
                        + " with --peer rocketmq through its proxy (mode single);",
                "lean: a low-overhead built-in client, for sending only (default: official)"
            })
    Client client = Client.OFFICIAL;

    @Option(names = "--no-progress", description = "do not show progress on standard error")
    private boolean noProgress;

    /// The client that generates the load: RocketMQ's official remoting client, its version 5 client, or the
    /// built-in lean client.
    enum Client {
        OFFICIAL,
        GRPC,
        LEAN
    }

    /// Returns the writer for progress output, which discards it with `--no-progress`.
    PrintWriter err() {
        return noProgress
                ? new PrintWriter(Writer.nullWriter())
                : command.commandLine().getErr();
    }

    Progress progress() {
        return ProgressBar.on(err());
    }

    /// Returns the parsed command line.
    ParseResult parseResult() {
        return command.commandLine().getParseResult();
    }

    boolean isAgainstEarlierBuild() {
        return earlier.isRequested();
    }

    /// Runs this benchmark with the current build and with an earlier build for comparison, and returns the exit
    /// code.
    int measureBothBuilds() throws Failure, InterruptedException {
        return earlier.run(parseResult().originalArgs(), output);
    }

    /// Returns whether the options override the replication mode's default number of nodes or shards.
    boolean hasCustomShape() {
        return nodes.isPresent() || shardCount.isPresent();
    }

    /// Rejects incompatible options. Called before any process is started.
    void check() throws Failure {
        if (security.isRequested() && peer.isAsked())
            throw new Failure(
                    ExitCode.USAGE,
                    "--users and --tls apply only to a Trijet cluster that this command starts",
                    "leave --peer away");
        if (peer.isAsked() && hasCustomShape())
            throw new Failure(
                    ExitCode.USAGE,
                    "--peer starts the peer's cluster with a fixed layout for that mode",
                    "omit --nodes and --broker-names");
        if (peer.isAsked() && client == Client.GRPC && ClusterMode.parse(mode) != ClusterMode.SINGLE)
            throw new Failure(
                    ExitCode.USAGE,
                    "RocketMQ's proxy embeds a single broker, which corresponds to mode single",
                    "--mode single");
    }

    BenchTarget start(ClusterSecurity protection) throws Failure, InterruptedException {
        var shape = Failure.checked(this::shape, HINT);
        if (peer.rocketMqFor("this").isPresent()) {
            var jars = PeerOption.jars(PeerProduct.ROCKETMQ, output);
            output.report("starting Apache RocketMQ, equivalent to mode "
                    + shape.mode().word() + " ...");
            return BenchTarget.of(
                    client == Client.GRPC
                            ? RocketMqCluster.startWithProxy(shape, below, jars)
                            : RocketMqCluster.start(shape, below, jars));
        }
        output.report("starting a cluster of " + shape.describe() + " ...");
        return BenchTarget.start(shape, below, protection);
    }

    private ClusterShape shape() {
        var wanted = ClusterMode.parse(mode);
        return new ClusterShape(
                wanted, nodes.orElse(wanted.defaultNodes()), shardCount.orElse(wanted.defaultShards()), flush);
    }
}
