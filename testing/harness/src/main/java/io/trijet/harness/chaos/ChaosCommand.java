// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.ChaosResult.Verdict;
import io.trijet.harness.chaos.scenario.Catalogue;
import io.trijet.harness.chaos.scenario.RandomScenario;
import io.trijet.harness.chaos.scenario.Scenario;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.SecurityOptions;
import io.trijet.harness.cluster.TemporaryPlace;
import io.trijet.harness.fault.FaultKind;
import io.trijet.protocol.text.TextTable;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet chaos`: breaks a cluster of its own in every way there is, and says what became of the promises.
@Command(
        name = "chaos",
        header = "Inject faults into a cluster, and check its guarantees",
        description = {
            "Starts a cluster of its own, lets official producers and consumers work on it, breaks things, heals them, reads",
            "everything back from every replica, and judges it: lost, duplicated, reordered, gaps, offsets that went back,",
            "replicas that differ, leaders per term, time without service. Beside ordinary messages there are orders in",
            "transactions, which must end as decided, and reminders for later, which must come once and in time; a consumer",
            "selects both by SQL92.",
            "Some scenarios need root or a program; without it they are not run, which is said. A run whose fault did not",
            "bite is void. Progress on standard error; the nodes' logs of each run in DIR/trijet-chaos-logs.",
            "Exit code 0: all that was run passed; 1: not."
        })
public final class ChaosCommand implements Callable<Integer> {
    private static final long MOST_MINUTES = 24 * 60;

    @Mixin
    private Output output = new Output();

    @Option(names = "--scenario", paramLabel = "NAME", description = "one of --list; may be repeated")
    private List<String> names = List.of();

    @Option(names = "--all", description = "every scenario that makes sense in the mode")
    private boolean all;

    @Option(names = "--random", description = "faults drawn from a seed, run after run, each on a new cluster")
    private boolean random;

    @Option(names = "--ci", description = "a little of everything in one run, in about a minute and a half")
    private boolean ci;

    @Option(names = "--in-turn", description = "one run of --minutes in which the nodes are killed in turn")
    private boolean inTurn;

    @Option(
            names = "--list",
            description = "what scenarios there are, what their faults do and need, and what is left out and why")
    private boolean list;

    @Option(names = "--seed", paramLabel = "S", description = "of --random (default: drawn, and told)")
    private Optional<Long> seed = Optional.empty();

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = {
                "of --random: begins no further run after that;",
                "of --in-turn: kills no further node (default: ${DEFAULT-VALUE})"
            })
    private long minutes = 10;

    @Option(names = "--mode", paramLabel = "MODE", description = "raft, sync or async (default: raft)")
    private ClusterMode mode = ClusterMode.RAFT;

    @Option(names = "--report", paramLabel = "FILE", description = "writes all runs as one HTML file with timelines")
    private Optional<Path> report = Optional.empty();

    @Mixin
    private TemporaryPlace place = new TemporaryPlace();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    /// Of the nodes, for users and TLS.
    private Map<String, String> settings = Map.of();

    @Override
    public Integer call() throws Failure, IOException, InterruptedException {
        requireOneWish();
        if (list) return list();
        var results = new ArrayList<ChaosResult>();
        try (var files = security.open(place.path())) {
            settings = files.security().settings();
            if (random) runRandom(results);
            else for (var scenario : wanted()) results.add(run(scenario));
        }
        if (!output.isJson()) output.print(results, () -> ResultTable.text(results));
        if (report.isPresent()) Files.writeString(report.get(), TimelinePage.html(results));
        boolean isSound = results.stream()
                .allMatch(result -> result.verdict() == Verdict.PASSED || result.verdict() == Verdict.NOT_RUN);
        return isSound ? ExitCode.DONE : ExitCode.NO;
    }

    private void requireOneWish() throws Failure {
        long wishes = List.of(!names.isEmpty(), all, random, inTurn, ci, list).stream()
                .filter(wish -> wish)
                .count();
        if (wishes != 1) throw usage("one of --scenario, --all, --random, --in-turn, --ci and --list is needed");
        if (mode == ClusterMode.SINGLE) throw usage("--mode is raft, sync or async");
        if (minutes < 1 || minutes > MOST_MINUTES)
            throw usage("--minutes is 1 to " + MOST_MINUTES + ", not " + minutes);
        if (seed.isPresent() && !random) throw usage("--seed belongs to --random");
    }

    private static Failure usage(String what) {
        return new Failure(ExitCode.USAGE, what, "./trijet chaos --help explains them");
    }

    private List<Scenario> wanted() throws Failure {
        if (ci) return List.of(Catalogue.quick());
        if (inTurn) return List.of(Catalogue.inTurn(Duration.ofMinutes(minutes)));
        if (all)
            return Catalogue.all().stream()
                    .filter(scenario -> scenario.modes().contains(mode))
                    .toList();
        var wanted = new ArrayList<Scenario>();
        for (var name : names) {
            var scenario = Catalogue.named(name)
                    .orElseThrow(() -> usage("no scenario is called '" + name + "': --list tells them"));
            if (!scenario.modes().contains(mode)) throw usage(name + " makes no sense in mode " + mode.word());
            wanted.add(scenario);
        }
        return wanted;
    }

    private void runRandom(List<ChaosResult> results) throws IOException, InterruptedException {
        long first = seed.orElseGet(() -> (long) new SecureRandom().nextInt(1_000_000));
        long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
        for (long number = first; System.nanoTime() - end < 0; number++)
            results.add(run(RandomScenario.draw("random-" + number, new Random(number))));
    }

    private ChaosResult run(Scenario scenario) throws IOException, InterruptedException {
        output.tell(scenario.name() + " (" + mode.word() + ")");
        var result = outcome(scenario);
        output.tell("  " + result.verdict().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + (result.why().isEmpty() ? "" : ": " + result.why()));
        if (output.isJson()) output.line(result);
        return result;
    }

    private ChaosResult outcome(Scenario scenario) throws IOException, InterruptedException {
        var missing = scenario.missing();
        if (!missing.isEmpty())
            return ChaosResult.without(scenario.name(), mode.word(), Verdict.NOT_RUN, "needs " + missing);
        try {
            return new ChaosRun(scenario, mode, place.path(), settings, output::tell).run();
        } catch (Failure | IOException e) {
            return ChaosResult.without(scenario.name(), mode.word(), Verdict.BROKEN, "not finished: " + e.getMessage());
        }
    }

    // ---- What there is

    private int list() {
        var scenarios = Catalogue.all();
        output.print(scenarios, () -> {
            var table = new TextTable("scenario", "modes", "faults", "needs", "expected");
            for (var scenario : scenarios)
                table.row(
                        scenario.name(),
                        joined(scenario.modes(), ClusterMode::word),
                        joined(scenario.faults(), FaultKind::toString),
                        joined(scenario.needs(), need -> need.name().toLowerCase(Locale.ROOT)),
                        scenario.expected());
            var faults = new TextTable("fault", "what it does to a node");
            for (var kind : FaultKind.values()) faults.row(kind.toString(), kind.meaning());
            var left = new TextTable("left out", "why");
            Catalogue.exclusions().forEach(left::row);
            return table + "\n" + faults + "\n" + left;
        });
        return ExitCode.DONE;
    }

    private static <T> String joined(Set<T> several, Function<T, String> word) {
        return several.isEmpty() ? "-" : several.stream().map(word).sorted().collect(Collectors.joining(","));
    }
}
