// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.BenchSubject.Product;
import io.trijet.harness.bench.Progress.ProgressBar;
import io.trijet.harness.bench.TurnsReport.Turn;
import io.trijet.harness.machine.ProcessUsage;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `trijet bench turns`: compares clusters that run at the same time and get the load in short turns. A shared machine
/// changes its speed within minutes, which spoils the ratio of two whole runs.
@Command(
        name = "turns",
        mixinStandardHelpOptions = true,
        description = {
            "Starts several temporary clusters, sends the same load to them in short turns,"
                    + " and reports the first one's results divided by each other one's.",
            "Exit code 0 if every measured send was acknowledged, otherwise 1."
        },
        footer = "Example: trijet bench turns trijet trijet:broker-names=1 rocketmq floor")
public final class TurnsCommand implements Callable<Integer> {
    private static final String HINT = "see ./trijet bench turns --help";
    private static final int MAX_SUBJECTS = 10;
    /// The maximum number of warm-up messages for the minimal baseline server, which has little code to
    /// JIT-compile.
    private static final long FLOOR_WARMUP = 200_000;

    @Mixin
    private Output output = new Output();

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Parameters(
            paramLabel = "PRODUCT[:KEY=VALUE,...]",
            arity = "2..*",
            description = {
                "trijet: as 'trijet up' starts it; takes mode, nodes, broker-names and any configuration key"
                        + " (KEY@n1 for one node)",
                "rocketmq: one broker that does not wait for fsync; takes flush (sync or async) and mode (async, sync,"
                        + " dledger, or controller: three brokers that all acknowledge); suspended between its turns",
                "kafka: three nodes, with Kafka's own producer; takes flush (sync: fsync before each"
                        + " acknowledgement; default: async)",
                "floor: a program that only receives, writes and fsyncs three times; takes broker-names (default: 1),"
                        + " client (official, or the default plain: bodies without a protocol) and round-ms, the least"
                        + " time between two fsyncs of a log (default: 0)"
            })
    private List<String> words = List.of();

    @Option(names = "--turns", paramLabel = "N", description = "turns of each cluster (default: ${DEFAULT-VALUE})")
    private int turns = 9;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description =
                    "measured messages per turn, after a quarter as many unmeasured ones (default: ${DEFAULT-VALUE})")
    private long messages = 30_000;

    @Option(
            names = "--warmup",
            paramLabel = "N",
            description = "messages sent to each cluster before the first turn (default: ${DEFAULT-VALUE})")
    private long warmup = 1_000_000;

    @Option(
            names = {"--threads", "--window"},
            paramLabel = "N",
            description = "sends in flight, each from its own thread except with --lean (default: ${DEFAULT-VALUE})")
    private int inFlight = 128;

    @Option(names = "--lean", description = "use the low-overhead built-in client for trijet and rocketmq")
    private boolean isLean;

    @Option(names = "--batch", paramLabel = "B", description = "messages per send (default: ${DEFAULT-VALUE})")
    private int batch = 1;

    @Option(names = "--size", paramLabel = "BYTES", description = "size of a message body (default: ${DEFAULT-VALUE})")
    private int size = 1_024;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "messages per second in the turns; latency is then measured from"
                    + " each send's scheduled time (default: unlimited)")
    private long rate;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "parent directory for the clusters' data (default: the system's temporary directory)")
    private Path below = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws Failure, InterruptedException {
        var subjects = Failure.checked(this::subjects, HINT);
        var plan = Failure.checked(() -> plan(messages, rate), HINT);
        var progress = ProgressBar.on(command.commandLine().getErr());
        var machine = BenchReport.Machine.here();
        try (var running = new RunningSubjects(plan, isLean, below, output)) {
            var runs = new ArrayList<BenchRun>();
            for (var subject : subjects) {
                var started = running.start(subject);
                long unmeasured = subject.product() == Product.FLOOR ? Math.min(warmup, FLOOR_WARMUP) : warmup;
                if (unmeasured > 0) warmUp(started.load(), unmeasured, progress);
                started.target().endTurn();
                // The unmeasured start of a turn absorbs the previous cluster's background work.
                runs.add(new BenchRun(
                        started.target(),
                        started.load(),
                        plan,
                        messages / 4,
                        Progress.NONE,
                        Optional.empty(),
                        machine));
            }
            var report = TurnsReport.of(output.originalCommand(), words, takeTurns(runs));
            output.print(report, report::toText);
            return report.errors().isEmpty() ? ExitCode.DONE : ExitCode.NO;
        }
    }

    private List<BenchSubject> subjects() {
        var parent = command.parent();
        if (parent != null
                && !parent.commandLine().getParseResult().matchedOptions().isEmpty())
            throw new IllegalArgumentException("options must follow the word 'turns'");
        if (turns < 1) throw new IllegalArgumentException("--turns must be at least 1, was " + turns);
        if (warmup < 0) throw new IllegalArgumentException("--warmup must not be negative, was " + warmup);
        if (words.size() > MAX_SUBJECTS)
            throw new IllegalArgumentException("at most " + MAX_SUBJECTS + " can be compared, not " + words.size());
        return words.stream().map(BenchSubject::parse).toList();
    }

    private LoadPlan plan(long count, long perSecond) {
        return new LoadPlan("trijet-bench", count, size, batch, inFlight, perSecond);
    }

    private void warmUp(Load load, long count, Progress progress) throws Failure, InterruptedException {
        var tally = new Tally();
        try (var _ = progress.begin("warm-up", count, tally::total)) {
            load.run(plan(count, 0), tally);
        }
        long missing = count - tally.count(AckStatus.ACKNOWLEDGED);
        if (missing > 0) output.report(missing + " warm-up messages were not acknowledged: " + tally.firstError());
    }

    /// Benchmarks the clusters in rotation, one short run at a time, and returns each cluster's results.
    private List<List<Turn>> takeTurns(List<BenchRun> runs) throws Failure, InterruptedException {
        var taken = new ArrayList<List<Turn>>();
        for (var _ : runs) taken.add(new ArrayList<>());
        for (int round = 1; round <= turns; round++) {
            output.report("round " + round + " of " + turns + " ...");
            for (int i = 0; i < runs.size(); i++) taken.get(i).add(take(runs, i));
        }
        return taken;
    }

    private Turn take(List<BenchRun> runs, int index) throws Failure, InterruptedException {
        var target = runs.get(index).target();
        target.beginTurn();
        var terms = target.terms();
        long othersBefore = othersNanos(runs, index);
        long start = System.nanoTime();
        var report = runs.get(index).measure(output.originalCommand());
        double othersPercent = 100.0 * (othersNanos(runs, index) - othersBefore) / (System.nanoTime() - start);
        for (var run : runs) run.target().requireAlive();
        target.endTurn();
        if (!terms.equals(target.terms()))
            output.report(words.get(index) + " may have changed a leader in this turn, which still counts");
        return new Turn(report, othersPercent);
    }

    private static long othersNanos(List<BenchRun> runs, int index) {
        return IntStream.range(0, runs.size())
                .filter(other -> other != index)
                .mapToObj(other -> runs.get(other).target().brokers().values())
                .flatMap(Collection::stream)
                .mapToLong(pid -> ProcessUsage.cpuNanos(pid).orElse(0))
                .sum();
    }
}
