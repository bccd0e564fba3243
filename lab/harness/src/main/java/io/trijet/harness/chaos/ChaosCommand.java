// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.ChaosResult.Verdict;
import io.trijet.harness.chaos.scenario.Catalogue;
import io.trijet.harness.chaos.scenario.RandomScenario;
import io.trijet.harness.chaos.scenario.Scenario;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.SecurityOptions;
import io.trijet.harness.cluster.TemporaryPlace;
import io.trijet.harness.day.DayOptions;
import io.trijet.harness.day.DayRun;
import io.trijet.harness.day.UpgradeBuilds;
import io.trijet.harness.fault.FaultKind;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.peer.OldClient;
import io.trijet.harness.peer.PeerOption;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `trijet chaos`: injects faults of every kind into a temporary cluster, and reports whether the guarantees held.
@Command(
        name = "chaos",
        header = "Inject faults into a cluster, and check its guarantees",
        description = {
            "Starts a temporary cluster, runs official producers and consumers against it,"
                    + " injects and heals faults, reads all messages back from every replica, and checks for lost,"
                    + " duplicated and reordered messages, gaps, offsets that moved backwards, differing replicas,"
                    + " leaders per term, and time without service. Besides ordinary messages,"
                    + " the load has transactional orders, which must end as decided, and delayed reminders,"
                    + " which must arrive once and on time; a consumer selects both with an SQL92 filter.",
            "--day plays an ordinary day instead: applications with default clients, 4.9 among them, run behind"
                    + " HAProxy while faults, deployments and operators' actions happen one at a time. Every message"
                    + " must reach each group within 10 s after a fault, and otherwise within 3 s."
                    + " It needs haproxy, and downloads the 4.9 client once through Maven.",
            "Some scenarios need root or an external program; without it they are skipped"
                    + " and reported as not run. A run whose fault had no effect is void."
                    + " Progress goes to standard error, and the nodes' logs of each run to DIR/trijet-chaos-logs.",
            "Exit code 0 if every executed run passed, otherwise 1."
        })
public final class ChaosCommand implements Callable<Integer> {
    private static final long MAX_MINUTES = 24 * 60;
    private static final String HINT = "see ./trijet chaos --help";

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Mixin
    private Output output = new Output();

    @Option(names = "--scenario", paramLabel = "NAME", description = "run this scenario (see --list); may be repeated")
    private List<String> names = List.of();

    @Option(names = "--all", description = "run every scenario that applies to the mode")
    private boolean all;

    @Option(
            names = "--random",
            description = "run random faults drawn from a seed, repeatedly, each run on a new cluster")
    private boolean random;

    @Option(names = "--ci", description = "run a sample of all faults in one run of about 90 seconds")
    private boolean ci;

    @Option(names = "--in-turn", description = "kill the nodes in rotation, in one run of --minutes")
    private boolean inTurn;

    @Option(names = "--day", description = "play an ordinary day, and judge the delay of every message")
    private boolean day;

    @Mixin
    private DayOptions dayOptions = new DayOptions();

    @Option(
            names = "--list",
            description = "list the scenarios, what their faults do and require, and what is not covered and why")
    private boolean list;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "seed for --random or --day (default: chosen at random and printed)")
    private Optional<Long> seed = Optional.empty();

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = {
                "with --random: start no new run after this time;",
                "with --in-turn: kill no more nodes after this time (default: ${DEFAULT-VALUE})"
            })
    private long minutes = 10;

    @Option(names = "--mode", paramLabel = "MODE", description = "raft, sync or async (default: raft)")
    private ClusterMode mode = ClusterMode.RAFT;

    @Option(
            names = "--server",
            description = "run the nodes as on a server, with four event loops and G1,"
                    + " and inject faults while thousands of sends are in flight")
    private boolean isServer;

    @Option(names = "--report", paramLabel = "FILE", description = "write all runs to one HTML file with timelines")
    private Optional<Path> report = Optional.empty();

    @Mixin
    private TemporaryPlace place = new TemporaryPlace();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    /// The node settings that enable authentication and TLS.
    private Map<String, String> settings = Map.of();

    @Override
    public Integer call() throws Failure, IOException, InterruptedException {
        requireOneMode();
        if (list) return list();
        if (day) return runDay();
        var results = new ArrayList<ChaosResult>();
        try (var files = security.open(place.path())) {
            settings = files.security().settings();
            if (isServer && (mode != ClusterMode.RAFT || !settings.isEmpty()))
                throw usage("--server needs mode raft, without users or TLS");
            if (random) runRandom(results);
            else for (var scenario : wanted()) results.add(run(scenario));
        }
        if (!output.isJson()) output.print(results, () -> ResultTable.text(results));
        if (report.isPresent()) Files.writeString(report.get(), TimelinePage.html(results));
        boolean isSound = results.stream()
                .allMatch(result -> result.verdict() == Verdict.PASSED || result.verdict() == Verdict.NOT_RUN);
        return isSound ? ExitCode.DONE : ExitCode.NO;
    }

    private void requireOneMode() throws Failure {
        long givenCount = List.of(!names.isEmpty(), all, random, inTurn, ci, day, list).stream()
                .filter(given -> given)
                .count();
        if (givenCount != 1)
            throw usage("specify exactly one of --scenario, --all, --random, --in-turn, --ci, --day and --list");
        if (mode == ClusterMode.SINGLE) throw usage("--mode must be raft, sync or async");
        if (minutes < 1 || minutes > MAX_MINUTES)
            throw usage("--minutes must be 1 to " + MAX_MINUTES + ", was " + minutes);
        if (seed.isPresent() && !random && !day) throw usage("--seed belongs to --random or --day");
        if (dayOptions.areGiven() && !day) throw usage("--length, --events and --upgrade-from belong to --day");
    }

    private static Failure usage(String what) {
        return new Failure(ExitCode.USAGE, what, HINT);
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
                    .orElseThrow(() -> usage("unknown scenario '" + name + "': --list shows the scenarios"));
            if (!scenario.modes().contains(mode)) throw usage(name + " does not apply to mode " + mode.word());
            wanted.add(scenario);
        }
        return List.copyOf(wanted);
    }

    private long firstSeed() {
        return seed.orElseGet(() -> (long) new SecureRandom().nextInt(1_000_000));
    }

    private int runDay() throws Failure, IOException, InterruptedException {
        if (mode != ClusterMode.RAFT) throw usage("--day needs mode raft");
        for (var option : List.of("--minutes", "--server", "--report", "--users", "--tls"))
            if (command.commandLine().getParseResult().hasMatchedOption(option))
                throw usage(option + " does not apply to --day");
        var events = Failure.checked(dayOptions::events, HINT);
        if (!Prerequisite.HAPROXY.isMet())
            throw new Failure(ExitCode.CONFIGURATION, "--day needs " + Prerequisite.HAPROXY.text(), "");
        var commit = dayOptions.upgradeFrom();
        var builds =
                commit.isPresent() ? Optional.of(UpgradeBuilds.from(commit.get())) : Optional.<UpgradeBuilds>empty();
        var setup =
                new DayRun.Setup(firstSeed(), events, builds, place.path(), PeerOption.jars(OldClient.JARS, output));
        var result = DayRun.run(setup, output::report);
        output.print(result, result::toText);
        return result.hasPassed() ? ExitCode.DONE : ExitCode.NO;
    }

    private void runRandom(List<ChaosResult> results) throws IOException, InterruptedException {
        long first = firstSeed();
        long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
        for (long number = first; System.nanoTime() - end < 0; number++)
            results.add(run(RandomScenario.draw("random-" + number, new Random(number))));
    }

    private ChaosResult run(Scenario scenario) throws IOException, InterruptedException {
        output.report(scenario.name() + " (" + mode.word() + ")");
        var result = outcome(scenario);
        output.report("  " + result.verdict().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + (result.why().isEmpty() ? "" : ": " + result.why()));
        if (output.isJson()) output.line(result);
        return result;
    }

    private ChaosResult outcome(Scenario scenario) throws IOException, InterruptedException {
        var missing = scenario.missing();
        if (!missing.isEmpty())
            return ChaosResult.without(scenario.name(), mode.word(), Verdict.NOT_RUN, "needs " + missing);
        try {
            return new ChaosRun(scenario, mode, place.path(), settings, isServer, output::report).run();
        } catch (Failure | IOException e) {
            return ChaosResult.without(scenario.name(), mode.word(), Verdict.BROKEN, "not finished: " + e.getMessage());
        }
    }

    // ---- Listing scenarios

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
            var faults = new TextTable("fault", "effect on a node");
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
