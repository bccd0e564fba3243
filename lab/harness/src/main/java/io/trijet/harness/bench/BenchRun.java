// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.BenchReport.BesideReport;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AckStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Runs a load against a target, first as a warm-up and then measured, and reports the result.
record BenchRun(
        BenchTarget target,
        Load load,
        LoadPlan plan,
        long warmupMessages,
        Progress progress,
        Optional<DeliveryTimes> deliveries,
        BenchReport.Machine machine) {
    private record Cost(BenchReport.Cpu cpu, Map<String, Double> work) {}

    /// Runs the warm-up and the measurement. `command` is the command line to show in the report.
    BenchReport measure(String command) throws Failure, InterruptedException {
        if (warmupMessages > 0) run("warm-up", plan.withMessages(warmupMessages), new Tally(deliveries));
        if (deliveries.isPresent()) deliveries.get().takeMicros();
        var before = WorkCounters.read(target);
        var meter = new CpuMeter(target.brokers());
        long start = System.nanoTime();
        var tally = new Tally(deliveries);
        try (var course = RateSeries.start(() -> tally.count(AckStatus.ACKNOWLEDGED))) {
            run("measure", plan, tally);
            double seconds = (System.nanoTime() - start) / 1e9;
            var cpu = meter.used(tally.count(AckStatus.ACKNOWLEDGED));
            var points = course.points();
            var work = WorkCounters.read(target).perThousand(before, tally.count(AckStatus.ACKNOWLEDGED));
            return report(command, tally, seconds, points, new Cost(cpu, work));
        }
    }

    /// Measures the load twice: alone, and then with `background` running.
    BesideReport measureBeside(BackgroundLoadOption what, BackgroundLoad background, String command)
            throws Failure, InterruptedException {
        var alone = measure(command);
        var terms = target.terms();
        try {
            background.begin();
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    what.describe() + " cannot be set up: " + e.getMessage(),
                    "raise the open file limit for this shell and the nodes (ulimit -n), or use a smaller number",
                    e);
        }
        var loaded = measure(command);
        var reported = background.summary();
        var termsAfter = target.terms();
        var switches = terms.isPresent() && termsAfter.isPresent()
                ? OptionalLong.of(termsAfter.getAsLong() - terms.getAsLong())
                : OptionalLong.empty();
        return new BesideReport(
                what.describe(), reported, alone, loaded, switches, BesideReport.Ratios.of(alone, loaded));
    }

    private void run(String what, LoadPlan part, Tally tally) throws Failure, InterruptedException {
        try (var _ = progress.begin(what, part.messages(), tally::total)) {
            load.run(part, tally);
        }
    }

    private BenchReport report(String command, Tally tally, double seconds, List<RateSeries.Point> course, Cost cost)
            throws Failure, InterruptedException {
        var delivered = deliveries.isPresent()
                ? Optional.of(BenchReport.Delivered.of(deliveries.get().takeMicros()))
                : Optional.<BenchReport.Delivered>empty();
        var micros = tally.takeMicros();
        double rate = tally.count(AckStatus.ACKNOWLEDGED) / seconds;
        return new BenchReport(
                command,
                target.description(),
                load.client(),
                plan.inFlight(),
                plan.batch(),
                plan.bodyBytes(),
                plan.topics(),
                plan.timeLimit().isPresent() ? tally.total() : plan.messages(),
                warmupMessages,
                BenchReport.Outcomes.of(tally),
                BenchReport.rounded(seconds),
                BenchReport.rounded(rate),
                BenchReport.rounded(rate * plan.bodyBytes() / (1 << 20)),
                BenchReport.Latency.of(micros),
                BenchReport.Quantile.all(micros),
                delivered,
                course,
                cost.cpu,
                cost.work,
                machine);
    }
}
