// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.bench.SpeedPass;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.LabPause;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Option;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// `trijet bench --compare` and its related options.
public final class CompareOptions {
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

    @Option(
            names = "--compare",
            required = true,
            description = "measure each mode in turn, and kill, wipe and isolate its leader")
    private boolean isAsked;

    @Option(
            names = "--modes",
            paramLabel = "MODE",
            split = ",",
            description = "modes to compare (default: single,async,sync,dledger; dledger means raft)")
    private List<String> modes = List.of("single", "async", "sync", "dledger");

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "number of throughput runs; the median and the spread are reported (default: 1)")
    private int runs = 1;

    @Option(names = "--no-crash", description = "measure only performance, without faults")
    private boolean noCrash;

    @Option(
            names = "--hands-off",
            paramLabel = "SECONDS",
            description = "how long a cluster is left without its leader before an operator intervenes (default: 10)")
    private int handsOffSeconds = 10;

    @Option(
            names = "--poll-name-server",
            paramLabel = "MILLIS",
            description =
                    "the client's route poll interval while the leader is killed (default: the client's own, 30 s)")
    private Optional<Integer> pollNameServer = Optional.empty();

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description =
                    "write the report to FILE, and the results next to it as .json (default: trijet-comparison.html)")
    private Path report = Path.of("trijet-comparison.html");

    @Option(names = "--no-report", description = "do not write a report")
    private boolean noReport;

    public boolean isAsked() {
        return isAsked;
    }

    /// Validates the options and returns the comparison's settings. `rocketMq` is the directory of Apache
    /// RocketMQ's jars, if it is compared too.
    public Comparison.Options options(
            SpeedPass.Options speed, ClusterPlan.Flush flush, Path below, Optional<Path> rocketMq) throws Failure {
        if (runs < 1 || runs > 100)
            throw new Failure(ExitCode.USAGE, "--runs must be 1 to 100, was " + runs, "for example 3");
        if (handsOffSeconds < 1 || handsOffSeconds > 600)
            throw new Failure(ExitCode.USAGE, "--hands-off must be 1 to 600, was " + handsOffSeconds, "for example 10");
        var poll = pollNameServer.map(OptionalInt::of).orElse(OptionalInt.empty());
        var trial = new ModeTrial.Options(speed, !noCrash, Duration.ofSeconds(handsOffSeconds), poll);
        var parsed = Failure.checked(
                () -> modes.stream().map(ClusterMode::parse).toList(), "for example --modes async,dledger");
        return new Comparison.Options(parsed, flush, trial, below, runs, rocketMq);
    }

    /// Runs the comparison and prints the results. If a lab is running on this machine, its nodes are stopped
    /// meanwhile to free the CPU. The exit code is 0 regardless of the results.
    public int run(Comparison.Options options, Output output, PrintWriter progress, LabPause lab)
            throws Failure, InterruptedException {
        if (!noReport) requireWritable();
        var listener = output.isJson() ? CompareOutput.forPrograms(output) : CompareOutput.forPeople(progress);
        Comparison.Result result;
        try (var _ = lab.hold(output::report)) {
            result = new Comparison(options).run(output.originalCommand(), listener);
        }
        // Print first, so that a full disk loses only the report files.
        if (output.isJson()) output.line(forPrograms(result));
        else output.print(result, () -> ComparisonTable.text(result));
        if (!noReport) {
            write(result);
            output.report("report: " + report + ", figures: " + figures());
        }
        return ExitCode.DONE;
    }

    /// Returns the object to print as JSON. This is the whole comparison, unless it has only one result, which is
    /// then printed alone.
    private static Object forPrograms(Comparison.Result result) {
        return result.modes().size() == 1 ? result.modes().getFirst() : result;
    }

    /// Checks that the report can be written. Called before anything is measured.
    private void requireWritable() throws Failure {
        var directory = report.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory))
            throw new Failure(
                    ExitCode.USAGE, "the report cannot be written to " + directory, "--report elsewhere.html");
    }

    private Path figures() {
        var name = String.valueOf(report.getFileName());
        return report.resolveSibling(name.replaceFirst("\\.html$", "") + ".json");
    }

    private void write(Comparison.Result result) throws Failure {
        try {
            Files.writeString(figures(), JSON.writeValueAsString(result) + "\n");
            Files.writeString(report, ReportPage.html(result));
        } catch (IOException e) {
            throw new Failure(ExitCode.INTERNAL, "the report could not be written: " + e.getMessage(), "", e);
        }
    }
}
