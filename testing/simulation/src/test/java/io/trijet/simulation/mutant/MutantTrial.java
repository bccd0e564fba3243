// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import io.trijet.simulation.Main;
import io.trijet.simulation.SimCommand;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds out whether one mutant is caught: by a seed or a test that fails with the patch and passes without it.
///
/// Patched code runs in child JVMs. The hint of the patch is tried first, so a search is needed only once it is stale.
final class MutantTrial {
    private static final List<String> JVM_OPTIONS = List.of(
            "-ea",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");
    private static final Pattern FAILED_SEED = Pattern.compile("(?m)^seed (\\d+) [A-Z]+ (.*) \\| again: ");
    private static final Pattern FAILED_TEST = Pattern.compile("(?m)^JUnit Jupiter .*?> (\\w+)\\(.* :: FAILED$");

    /// `by` is the seed or the test method, and `what` is what it noticed.
    record Catch(String by, String what) {}

    private final MutantPatch patch;
    private final MutantBuild build;
    private final Path directory;
    private final Set<List<String>> passedUnpatched;
    private final long deadlineNanos;
    private final boolean isBySeeds;
    private final String module;
    private int logCount;
    private long seedCount;

    /// `directory` receives classes and logs. `passedUnpatched` is shared by all trials.
    MutantTrial(
            MutantPatch patch, MutantBuild build, Path directory, Set<List<String>> passedUnpatched, Duration limit) {
        this.patch = patch;
        this.build = build;
        this.directory = directory;
        this.passedUnpatched = passedUnpatched;
        deadlineNanos = System.nanoTime() + limit.toNanos();
        isBySeeds = patch.caughtBy().getFirst().equals("sim");
        module = isBySeeds ? "simulation" : patch.caughtBy().get(1);
    }

    /// Empty if the mutant survives. Throws `IOException` if the patch or its test is broken.
    Optional<Catch> run(int maxSeeds) throws IOException, InterruptedException, TimeoutException {
        build.compile(patch, module, Files.createDirectories(directory));
        var hint = patch.head("Hint").filter(text -> text.matches("\\d+") == isBySeeds);
        if (hint.isPresent()) {
            var found = isBySeeds ? seeds(Long.parseLong(hint.get()), 1) : tests(hint.get());
            if (found.isPresent()) return found;
        }
        return isBySeeds ? seeds(1, maxSeeds) : tests(selection()[1] + ".*");
    }

    /// The number of seeds that have run with the patch.
    long seedCount() {
        return seedCount;
    }

    private Optional<Catch> seeds(long first, int count) throws IOException, InterruptedException, TimeoutException {
        long end = first + count;
        long next = first;
        while (next < end) {
            var output = java(true, Main.class.getName(), simArguments(next, end - next));
            var failure = FAILED_SEED.matcher(output);
            if (!failure.find()) {
                if (!output.contains("\n" + (end - next) + " passed, ")) throw broken("the simulator did not finish");
                seedCount += end - next;
                break;
            }
            long seed = Long.parseLong(failure.group(1));
            seedCount += seed + 1 - next;
            if (passesUnpatched(seed))
                return Optional.of(new Catch(failure.group(1), "seed " + seed + ": " + failure.group(2)));
            System.err.println("fails without any mutant: ./trijet sim " + String.join(" ", simArguments(seed, 1)));
            next = seed + 1;
        }
        return Optional.empty();
    }

    private boolean passesUnpatched(long seed) {
        var arguments = simArguments(seed, 1);
        if (!passedUnpatched.contains(arguments) && SimCommand.run(arguments).exitCode() != 0) return false;
        passedUnpatched.add(arguments);
        return true;
    }

    private List<String> simArguments(long first, long count) {
        var range = Stream.of("--first-seed=" + first, "--seeds=" + count, "--until-failure", "--threads=1");
        return Stream.concat(patch.caughtBy().stream().skip(1), range).toList();
    }

    /// The test class, and the beginning of the names of its methods, which may be empty.
    private String[] selection() {
        return (patch.caughtBy().get(2) + "#").split("#", -1);
    }

    private Optional<Catch> tests(String methodPattern) throws IOException, InterruptedException, TimeoutException {
        var failed = firstFailure(true, methodPattern);
        if (failed.isEmpty()) return Optional.empty();
        var method = failed.get();
        var test = List.of(selection()[0], method);
        if (!passedUnpatched.contains(test) && firstFailure(false, method).isPresent())
            throw broken(method + " fails without any mutant");
        passedUnpatched.add(test);
        return Optional.of(new Catch(method, method));
    }

    private Optional<String> firstFailure(boolean isPatched, String methodPattern)
            throws IOException, InterruptedException, TimeoutException {
        var arguments = List.of(
                "execute",
                "--disable-banner",
                "--disable-ansi-colors",
                "--details=testfeed",
                "--fail-fast",
                "--select-class=" + selection()[0],
                "--include-methodname=.*#" + methodPattern);
        var output = java(isPatched, "org.junit.platform.console.ConsoleLauncher", arguments);
        var failure = FAILED_TEST.matcher(output);
        if (failure.find()) return Optional.of(failure.group(1));
        if (!output.contains(" 0 tests failed") || !output.contains(" 0 containers failed"))
            throw broken("the tests did not finish");
        if (!isPatched && output.contains(" 0 tests successful"))
            throw broken(methodPattern + " did not run without the mutant");
        return Optional.empty();
    }

    /// Runs a program in the module's directory, and returns its output.
    private String java(boolean isPatched, String mainClass, List<String> arguments)
            throws IOException, InterruptedException, TimeoutException {
        var classPath = new StringJoiner(File.pathSeparator);
        if (isPatched) classPath.add(directory.toString());
        for (var entry : build.classPath(module)) classPath.add(entry.toString());
        var command = new ArrayList<>(JVM_OPTIONS);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", classPath.toString(), mainClass));
        command.addAll(arguments);
        logCount++;
        var process = new ProcessBuilder(command)
                .directory(build.directoryOf(module).toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
        try {
            if (!process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) throw new TimeoutException();
        } finally {
            process.destroyForcibly();
        }
        return new String(Files.readAllBytes(log()), StandardCharsets.UTF_8);
    }

    private Path log() {
        return directory.resolve(logCount + ".log");
    }

    private IOException broken(String why) {
        return new IOException(why + ": see " + log());
    }
}
