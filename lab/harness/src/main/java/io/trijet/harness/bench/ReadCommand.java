// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.BenchOptions.Client;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet bench consume`: measures the throughput and CPU cost of consuming stored messages.
@Command(
        name = "consume",
        mixinStandardHelpOptions = true,
        description = {
            "Stores messages in a temporary cluster, then has consumer"
                    + " groups read all of them from the start, as fast as possible.",
            "Exit code 0 if every group received every message, otherwise 1."
        })
public final class ReadCommand implements Callable<Integer> {
    private static final String TOPIC = "trijet-bench";
    private static final int BATCH = 32;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int SENDERS = 16;
    private static final int MAX_GROUPS = 100;

    @Mixin
    private BenchOptions own = new BenchOptions();

    @Option(
            names = "--consumer-groups",
            paramLabel = "N",
            description = "number of consumer groups, each with one official push consumer (default: ${DEFAULT-VALUE})")
    private int groups = 1;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "measured messages per group (default: ${DEFAULT-VALUE})")
    private long messages = 300_000;

    @Option(
            names = "--warmup",
            paramLabel = "N",
            description =
                    "warm-up messages that each group reads before the measurement (default: a quarter of --messages)")
    private Optional<Long> warmup = Optional.empty();

    @Override
    public Integer call() throws Failure, InterruptedException {
        if (own.isAgainstEarlierBuild()) return own.measureBothBuilds();
        long unmeasured = warmup.orElse(messages / 4);
        var load = Failure.checked(() -> load(unmeasured), "see ./trijet bench consume --help");
        own.check();
        if (own.client == Client.LEAN)
            throw new Failure(ExitCode.USAGE, "the lean client cannot consume", "omit --client lean");
        own.peer.rocketMqFor("bench consume");
        var progress = own.progress();
        try (var files = own.security.open(own.below);
                var target = own.start(files.security())) {
            var stored = store(target, load, progress);
            var plan = new ReadRun.Plan(groups, own.client == Client.GRPC, unmeasured, own.size);
            var report = new ReadRun(target, stored, plan).measure(own.output.originalCommand(), progress);
            own.output.print(report, report::toText);
            return report.outcomes().missing() == 0 ? ExitCode.DONE : ExitCode.NO;
        }
    }

    private LoadPlan load(long unmeasured) {
        if (groups < 1 || groups > MAX_GROUPS)
            throw new IllegalArgumentException("--consumer-groups must be 1 to " + MAX_GROUPS + ", was " + groups);
        if (messages < 1) throw new IllegalArgumentException("--messages must be at least 1, was " + messages);
        if (unmeasured < 0) throw new IllegalArgumentException("--warmup must not be negative, was " + unmeasured);
        int batch = Math.clamp(BATCH_BYTES / Math.max(1, own.size), 1, BATCH);
        return new LoadPlan(TOPIC, messages + unmeasured, own.size, batch, SENDERS, 0);
    }

    private StoredMessages store(BenchTarget target, LoadPlan plan, Progress progress)
            throws Failure, InterruptedException {
        var admin = Connections.admin(target.nameServers());
        Topics.create(admin, plan, own.queues, Progress.NONE);
        try (var load = OfficialLoad.start(target, false)) {
            return StoredMessages.send(plan, load, admin, progress);
        }
    }
}
