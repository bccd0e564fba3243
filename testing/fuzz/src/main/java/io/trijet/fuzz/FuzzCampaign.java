// SPDX-License-Identifier: Apache-2.0
package io.trijet.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One coverage-guided run on one target in a separate process: Jazzer mutates inputs and keeps those that reach new
/// code.
///
/// Kept inputs are in `inputs` below the work directory, where the next run continues; findings are in
/// `findings`.
final class FuzzCampaign {
    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(15);
    private static final int LONGEST_ATTACK_SECONDS = 60;
    private static final int MAX_MEMORY_MIB = 3000;
    private static final int MAX_REPORT_LINES = 25;

    private final Target target;
    private final Path inputs;
    private final Path findings;
    /// The directory for Jazzer's crash files. If Jazzer was stopped manually, it holds only the last input, which
    /// is not a finding.
    private final Path caught;
    private final Consumer<String> progress;

    FuzzCampaign(Target target, Path work, Consumer<String> progress) {
        this.target = target;
        this.inputs = work.resolve(target.cliName()).resolve("inputs");
        this.findings = work.resolve(target.cliName()).resolve("findings");
        this.caught = work.resolve(target.cliName()).resolve("caught");
        this.progress = progress;
    }

    /// The result of a run. `findings` are the files with failing inputs, and `failureReport` is the output that
    /// describes the failure.
    record Result(
            Target target,
            long executions,
            int newInputs,
            Duration took,
            List<Path> findings,
            List<String> failureReport) {
        boolean isClean() {
            return findings.isEmpty() && failureReport.isEmpty();
        }
    }

    Result run(Corpus corpus, Duration length) throws IOException, InterruptedException {
        Files.createDirectories(inputs);
        Files.createDirectories(findings);
        Files.createDirectories(caught);
        for (var left : names(caught)) Files.delete(caught.resolve(left));
        copySeeds(corpus);
        var inputsBefore = names(inputs);
        long began = System.nanoTime();
        var process =
                new ProcessBuilder(command(length)).redirectErrorStream(true).start();
        var stop = new Thread(process::destroy);
        Runtime.getRuntime().addShutdownHook(stop);
        var reported = new JazzerOutput(target, progress);
        try (var lines = process.inputReader()) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) reported.line(line);
        }
        int exit = process.waitFor();
        Runtime.getRuntime().removeShutdownHook(stop);
        var found = keepCaught();
        var learned = names(inputs);
        learned.removeAll(inputsBefore);
        var failureReport = new ArrayList<>(reported.failureReport(exit));
        failureReport.addAll(checkAllocations(learned, found));
        return new Result(
                target,
                reported.executions(),
                learned.size(),
                Duration.ofNanos(System.nanoTime() - began),
                found,
                failureReport);
    }

    /// Copies the well-formed inputs and those in the source tree to the work directory.
    private void copySeeds(Corpus corpus) throws IOException {
        int number = 0;
        var begin = new ArrayList<byte[]>();
        try {
            begin.addAll(target.create().seeds());
        } catch (Exception e) {
            throw new IOException("target " + target.cliName() + " has no seeds: " + e, e);
        }
        corpus.of(target).forEach(kept -> begin.add(kept.input()));
        for (var input : begin) Files.write(inputs.resolve("begin-" + number++), input);
    }

    /// Checks the memory use afterwards, because Jazzer's own work, like copying compared values, allocates
    /// more than a decoder.
    private List<String> checkAllocations(Set<String> learned, List<Path> found) throws IOException {
        var attack = new Attack(target);
        var failureReport = new ArrayList<String>();
        for (var name : learned) {
            var input = Files.readAllBytes(inputs.resolve(name));
            try {
                attack.run(input);
            } catch (Exception e) {
                failureReport.add(name + ": " + e);
                found.add(Files.write(findings.resolve(name), input));
            }
        }
        return failureReport;
    }

    private List<Path> keepCaught() throws IOException {
        var kept = new ArrayList<Path>();
        for (var name : names(caught)) {
            var finding = Files.move(caught.resolve(name), findings.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            // Jazzer writes a Java program for each input.
            if (!name.endsWith(".java")) kept.add(finding);
        }
        return kept;
    }

    private List<String> command(Duration length) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx1500m",
                // The simulated disks use direct memory, which is collected at this limit.
                "-XX:MaxDirectMemorySize=500m",
                "-XX:+UseSerialGC",
                "-XX:+EnableDynamicAgentLoading",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-D" + Entry.TARGET + "=" + target.cliName(),
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + Entry.class.getName(),
                "--instrumentation_includes=io.trijet.**",
                // New code in the simulator or in a fuzz target is no progress.
                "--instrumentation_excludes=io.trijet.world.**:io.trijet.fuzz.**",
                "--custom_hook_excludes=io.netty.**",
                "--reproducer_path=" + caught,
                "-artifact_prefix=" + caught + "/",
                "-max_total_time=" + length.toSeconds(),
                "-timeout=" + LONGEST_ATTACK_SECONDS,
                "-rss_limit_mb=" + MAX_MEMORY_MIB,
                "-print_final_stats=1",
                inputs.toString());
    }

    private static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /// Parses Jazzer's output.
    private static final class JazzerOutput {
        private final Target target;
        private final Consumer<String> progress;
        private final List<String> failureReport = new ArrayList<>();
        private final List<String> last = new ArrayList<>();
        private long reportedNanos = System.nanoTime();
        private long executions;
        private boolean isInReport;

        JazzerOutput(Target target, Consumer<String> progress) {
            this.target = target;
            this.progress = progress;
        }

        void line(String line) {
            boolean isBegin = line.startsWith("== Java") || (line.startsWith("==") && line.contains("ERROR:"));
            isInReport |= isBegin;
            if (line.startsWith("stat::")) isInReport = false;
            if (isInReport && failureReport.size() < MAX_REPORT_LINES) failureReport.add(line);
            if (last.size() == MAX_REPORT_LINES) last.removeFirst();
            last.add(line);
            if (line.startsWith("stat::number_of_executed_units:")) executions = number(line);
            if (line.startsWith("#")) progressed(line);
        }

        private void progressed(String line) {
            long now = System.nanoTime();
            if (now - reportedNanos < PROGRESS_EVERY.toNanos()) return;
            reportedNanos = now;
            progress.accept(
                    target.cliName() + " " + line.replaceAll("\\s+", " ").replaceAll(" L: .*", ""));
        }

        long executions() {
            return executions;
        }

        /// Returns the output lines that explain why the run failed, or an empty list if it reached its time
        /// limit.
        List<String> failureReport(int exit) {
            return exit == 0 || !failureReport.isEmpty() ? failureReport : last;
        }

        private static long number(String line) {
            return Long.parseLong(
                    line.substring(line.indexOf(':', "stat::".length()) + 1).strip());
        }
    }
}
