// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jacoco.core.analysis.ICounter;

/// Evaluates the execution data of a test run, for `testing/run`.
///
/// `DATA` has a directory for each source: `seeds`, `tests` (unit tests) and `nodes` (real processes).
///
/// - `report DATA OUTPUT` writes the reports and prints a summary.
/// - `changes DATA DIFF` prints the changed lines that never ran.
/// - `check DATA` exits with 1 if neither seeds nor unit tests ran a method of `core/`.
public final class Main {
    private static final String EXEMPT = "testing/coverage/exempt.txt";
    private static final String ROW = "%-18s %7s %8s %9s %9s %18s%n";

    private final Path root;
    private final Path data;
    private final PrintStream out;

    Main(Path root, Path data, PrintStream out) {
        this.root = root;
        this.data = data;
        this.out = out;
    }

    public static void main(String[] arguments) throws IOException {
        var main = new Main(Path.of("").toAbsolutePath(), Path.of(arguments[1]), System.out);
        switch (arguments[0]) {
            case "report" -> main.report(Path.of(arguments[2]));
            case "changes" -> main.changes(Files.readAllLines(Path.of(arguments[2])));
            case "check" -> System.exit(main.check() ? 0 : 1);
            default -> throw new IllegalArgumentException("unknown command " + arguments[0]);
        }
    }

    void report(Path output) throws IOException {
        var all = load("seeds", "tests", "nodes");
        var seeds = load("seeds");
        all.writeHtml(output.resolve("all"), "All tests");
        seeds.core().writeHtml(output.resolve("seeds"), "Seeds alone");
        var missed = all.missedMethods(exempt());
        write(output.resolve("never-run.txt"), missed);
        write(output.resolve("not-by-seeds.txt"), seeds.core().missedMethods(exempt()));

        out.printf(Locale.ROOT, ROW, "module", "lines", "run", "by seeds", "branches", "methods never run");
        for (int i = 0; i < all.modules().size(); i++)
            printRow(all.modules().get(i), seeds.modules().get(i), missed);
        out.println("Methods that never ran, with their number of lines: " + output.resolve("never-run.txt"));
        out.println("Every line: " + output.resolve("all/index.html") + "; seeds alone: "
                + output.resolve("seeds/index.html"));
    }

    void changes(List<String> diff) throws IOException {
        var changed = new ChangedLines(diff);
        var missed = new ArrayList<String>();
        for (var module : load("seeds", "tests", "nodes").modules()) missed.addAll(changed.missedIn(module));
        out.println("Changed lines that never ran: " + missed.size());
        missed.forEach(out::println);
    }

    /// Prints the methods of `core/` that no seed or unit test ran, and returns true if there are none. Ignores
    /// real nodes, because their coverage depends on timing.
    boolean check() throws IOException {
        var missed = load("seeds", "tests").core().missedMethods(exempt());
        missed.forEach(out::println);
        out.println("Methods of core/ that no unit test or seed ran: " + missed.size());
        if (!missed.isEmpty())
            out.println("Test or delete each. A guard against an impossible state belongs in " + EXEMPT + ".");
        return missed.isEmpty();
    }

    private ProductCoverage load(String... sources) throws IOException {
        return ProductCoverage.load(root, Stream.of(sources).map(data::resolve).toArray(Path[]::new));
    }

    private Set<String> exempt() throws IOException {
        return Files.readAllLines(root.resolve(EXEMPT)).stream()
                .map(line -> line.split("\\s", 2)[0])
                .collect(Collectors.toSet());
    }

    private void printRow(ModuleCoverage all, ModuleCoverage seeds, List<MissedMethod> missed) {
        var lines = all.bundle().getLineCounter();
        out.printf(
                Locale.ROOT,
                ROW,
                all.name(),
                lines.getTotalCount(),
                percent(lines),
                all.isCore() ? percent(seeds.bundle().getLineCounter()) : "-",
                percent(all.bundle().getBranchCounter()),
                missed.stream()
                        .filter(method -> method.file().startsWith(all.name() + "/"))
                        .count());
    }

    private static String percent(ICounter counter) {
        return counter.getTotalCount() == 0
                ? "-"
                : String.format(Locale.ROOT, "%.1f %%", 100 * counter.getCoveredRatio());
    }

    private static void write(Path file, List<MissedMethod> methods) throws IOException {
        Files.write(file, methods.stream().map(MissedMethod::toString).toList());
    }
}
