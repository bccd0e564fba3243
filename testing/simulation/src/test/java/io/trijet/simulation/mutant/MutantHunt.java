// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command `trijet mutants`: tries the selected mutants on all processors, and prints a table row for each as it
/// finishes. The script `mutants/hunt` builds it, starts it in the checkout's root, and has the help text.
@Command(name = "mutants", exitCodeOnExecutionException = MutantHunt.BROKEN_EXIT_CODE)
final class MutantHunt implements Callable<Integer> {
    static final int BROKEN_EXIT_CODE = 70;
    private static final int MAX_NOTE_CHARS = 240;

    private enum Verdict {
        CAUGHT(0),
        SURVIVED(1),
        TIMED_OUT(1),
        BROKEN(BROKEN_EXIT_CODE);

        private final int exitCode;

        Verdict(int exitCode) {
            this.exitCode = exitCode;
        }

        String label() {
            return this == CAUGHT ? "caught" : name();
        }
    }

    private record Outcome(Verdict verdict, String note) {}

    @Option(names = "--only", split = ",")
    private Set<Integer> only = Set.of();

    @Option(names = "--part")
    private String part = "1/1";

    @Option(names = "--seeds")
    private Optional<Integer> seeds = Optional.empty();

    @Option(names = "--minutes")
    private int minutes = 30;

    @Option(names = "--threads")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--record")
    private boolean recordsHints;

    private final Path root = Path.of("").toAbsolutePath();
    private final MutantBuild build = new MutantBuild(root);
    private final Set<List<String>> passedUnpatched = ConcurrentHashMap.newKeySet();
    private final Map<Thread, MutantJvm> jvms = new ConcurrentHashMap<>();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new MutantHunt()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        var patches = new ArrayList<>(MutantPatch.allIn(root.resolve("testing/simulation/mutants")));
        for (int number : only)
            if (patches.stream().noneMatch(patch -> patch.number() == number)) {
                System.err.println("trijet: no mutant " + number);
                return BROKEN_EXIT_CODE;
            }
        if (!only.isEmpty()) patches.removeIf(patch -> !only.contains(patch.number()));
        // Consecutive mutants of one module share a JVM.
        patches.sort(Comparator.comparing(MutantPatch::module));
        var selected = part(patches, part);
        if (selected.isPresent() && threads >= 1) return huntAll(selected.get());
        System.err.println("trijet: --part must be I/N with I from 1 to N, and --threads at least 1; they were " + part
                + " and " + threads);
        return CommandLine.ExitCode.USAGE;
    }

    /// For `I/N`, returns every Nth element from the Ith on. Empty if the text is not of that form.
    static <T> Optional<List<T>> part(List<T> all, String text) {
        var numbers = Pattern.compile("([1-9]\\d{0,5})/(\\d{1,6})").matcher(text);
        if (!numbers.matches()) return Optional.empty();
        int first = Integer.parseInt(numbers.group(1));
        int count = Integer.parseInt(numbers.group(2));
        if (first > count) return Optional.empty();
        return Optional.of(IntStream.iterate(first - 1, i -> i < all.size(), i -> i + count)
                .mapToObj(all::get)
                .toList());
    }

    private int huntAll(List<MutantPatch> patches) throws IOException, InterruptedException, ExecutionException {
        long began = System.nanoTime();
        var work = Files.createTempDirectory(Files.createDirectories(root.resolve("target/mutants")), "run");
        var totals = new EnumMap<Verdict, Integer>(Verdict.class);
        System.out.println("| mutant | who looks for it | | seeds | seconds | what it noticed |");
        System.out.println("| --- | --- | --- | --- | --- | --- |");
        try (var pool = Executors.newFixedThreadPool(threads)) {
            var verdicts = new ExecutorCompletionService<Verdict>(pool);
            for (var patch : patches) {
                var _ = verdicts.submit(() -> hunt(patch, work.resolve(patch.name())));
            }
            for (int done = 1; done <= patches.size(); done++) {
                totals.merge(verdicts.take().get(), 1, Integer::sum);
                if (done % 10 == 0) System.err.println(done + " of " + patches.size() + " mutants: " + text(totals));
            }
        }
        for (var jvm : jvms.values()) jvm.stop();
        System.out.println("\n" + patches.size() + " mutants in " + secondsSince(began) + " s: " + text(totals)
                + "; logs are in " + work);
        return totals.keySet().stream()
                .mapToInt(verdict -> verdict.exitCode)
                .max()
                .orElse(0);
    }

    private static String text(Map<Verdict, Integer> totals) {
        return totals.entrySet().stream()
                .map(total -> total.getValue() + " " + total.getKey().label())
                .collect(Collectors.joining(", "));
    }

    private Verdict hunt(MutantPatch patch, Path directory) throws InterruptedException {
        long began = System.nanoTime();
        var jvm = jvms.computeIfAbsent(Thread.currentThread(), _ -> new MutantJvm(build));
        var trial = new MutantTrial(patch, jvm, directory, passedUnpatched, Duration.ofMinutes(minutes));
        var outcome = judge(patch, directory, trial);
        var cells = List.of(
                patch.name(),
                String.join(" ", patch.caughtBy()),
                outcome.verdict.label(),
                trial.seedCount() == 0 ? "-" : Long.toString(trial.seedCount()),
                Long.toString(secondsSince(began)),
                outcome.note.substring(0, Math.min(outcome.note.length(), MAX_NOTE_CHARS)));
        System.out.println("| " + String.join(" | ", cells) + " |");
        return outcome.verdict;
    }

    private Outcome judge(MutantPatch patch, Path directory, MutantTrial trial) throws InterruptedException {
        try {
            build.compile(patch, Files.createDirectories(directory));
            var found = trial.run(
                    seeds.or(() -> patch.head("Seeds").map(Integer::parseInt)).orElse(0));
            if (found.isEmpty()) return new Outcome(Verdict.SURVIVED, "");
            if (recordsHints) patch.writeHint(found.get().by());
            return new Outcome(
                    Verdict.CAUGHT,
                    found.get().by() + ": " + oneLine(found.get().what()));
        } catch (TimeoutException _) {
            return new Outcome(Verdict.TIMED_OUT, "");
        } catch (IOException e) {
            System.err.println("trijet: " + e.getMessage());
            return new Outcome(Verdict.BROKEN, "");
        }
    }

    /// Drops the stack frames of a seed's failure.
    private static String oneLine(String failure) {
        return failure.replaceAll(" at \\w+\\.java:\\d+", "").replaceAll("\\s+", " ");
    }

    private static long secondsSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toSeconds();
    }
}
