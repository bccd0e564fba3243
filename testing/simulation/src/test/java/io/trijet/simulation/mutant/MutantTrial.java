// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import io.trijet.simulation.SimCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Finds out whether one mutant is caught: by a seed or a test that fails with the patch and passes without it.
///
/// The hint of the patch is tried first, so a search is needed only once it is stale.
final class MutantTrial {
    private static final Pattern FAILED_SEED = Pattern.compile("(?ms)^seed \\d+ [A-Z]+ (.*?) \\| again: ");
    private static final Pattern FAILED_TEST = Pattern.compile(
            "(?m)^JUnit Jupiter .*?> (\\w+)\\(.* :: FAILED\\s+(?:\\w+\\.)*((?s:.*?))\\s+(?:at \\S+\\(|Test run finished)");
    private static final Pattern LINKAGE_ERROR =
            Pattern.compile("(NoSuchMethod|NoSuchField|NoClassDefFound|AbstractMethod|IllegalAccess|Linkage)Error");

    /// `by` is the seed or the test method, and `what` is what it noticed.
    record Catch(String by, String what) {}

    private final MutantPatch patch;
    private final MutantJvm jvm;
    private final Path directory;
    private final Set<List<String>> passedUnpatched;
    private final long deadlineNanos;
    private int logCount;
    private long seedCount;

    /// `directory` has the patched classes, and receives the logs. `passedUnpatched` is shared by all trials.
    MutantTrial(MutantPatch patch, MutantJvm jvm, Path directory, Set<List<String>> passedUnpatched, Duration limit) {
        this.patch = patch;
        this.jvm = jvm;
        this.directory = directory;
        this.passedUnpatched = passedUnpatched;
        deadlineNanos = System.nanoTime() + limit.toNanos();
    }

    /// Empty if the mutant survives. Throws `IOException` if the patch or its test is broken.
    Optional<Catch> run(int maxSeeds) throws IOException, InterruptedException, TimeoutException {
        var hint = patch.head("Hint").filter(text -> text.matches("\\d+") == patch.isForSeeds());
        var candidates = new LinkedHashSet<>(hint.stream().toList());
        if (patch.isForSeeds()) for (int seed = 1; seed <= maxSeeds; seed++) candidates.add(Integer.toString(seed));
        else candidates.add(selection()[1] + ".*");
        for (var candidate : candidates) {
            var found = patch.isForSeeds() ? trySeed(candidate) : tryTests(candidate);
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// The number of seeds that have run with the patch.
    long seedCount() {
        return seedCount;
    }

    private Optional<Catch> trySeed(String seed) throws IOException, InterruptedException, TimeoutException {
        var command = new ArrayList<>(patch.caughtBy());
        command.add("--seed=" + seed);
        boolean hasPassed = passes(directory.toString(), command);
        seedCount++;
        if (hasPassed) return Optional.empty();
        var what = failure(FAILED_SEED).group(1);
        // The thread of a seed that hangs would slow down all later ones.
        if (what.contains(SimCommand.HANG)) jvm.stop();
        if (passesUnpatched(command)) return Optional.of(new Catch(seed, what));
        System.err.println("fails without any mutant: ./trijet " + String.join(" ", command));
        return Optional.empty();
    }

    private Optional<Catch> tryTests(String methodPattern) throws IOException, InterruptedException, TimeoutException {
        if (passes(directory.toString(), junit(methodPattern))) return Optional.empty();
        var failure = failure(FAILED_TEST);
        var method = failure.group(1);
        var command = new ArrayList<>(junit(method));
        command.add("--fail-if-no-tests");
        if (!passesUnpatched(command)) throw broken(method + " fails without any mutant");
        return Optional.of(new Catch(method, failure.group(2)));
    }

    /// The test class, and the beginning of the names of its methods, which may be empty.
    private String[] selection() {
        return (patch.caughtBy().get(2) + "#").split("#", -1);
    }

    private List<String> junit(String methodPattern) {
        return List.of(
                "junit",
                "execute",
                "--disable-banner",
                "--disable-ansi-colors",
                "--details=testfeed",
                "--fail-fast",
                "--select-class=" + selection()[0],
                "--include-methodname=.*#" + methodPattern);
    }

    private boolean passesUnpatched(List<String> command) throws IOException, InterruptedException, TimeoutException {
        if (!passedUnpatched.contains(command) && !passes("", command)) return false;
        passedUnpatched.add(command);
        return true;
    }

    private boolean passes(String patchedClasses, List<String> command)
            throws IOException, InterruptedException, TimeoutException {
        logCount++;
        // Lincheck instruments only the classes of the JVM's own class path, not copies in another class loader.
        boolean needsClassPath = !patch.isForSeeds() && selection()[0].endsWith("RaceTest");
        var request = new ArrayList<>(List.of(log().toString(), needsClassPath ? "" : patchedClasses));
        request.addAll(command);
        return jvm.run(patch.module(), needsClassPath ? patchedClasses : "", request, deadlineNanos) == 0;
    }

    /// Finds the failure in the last log.
    private MatchResult failure(Pattern pattern) throws IOException {
        var output = new String(Files.readAllBytes(log()), StandardCharsets.UTF_8);
        if (LINKAGE_ERROR.matcher(output).find()) throw broken("the patched classes do not fit the others");
        return pattern.matcher(output).results().findFirst().orElseThrow(() -> broken("the run did not finish"));
    }

    private Path log() {
        return directory.resolve(logCount + ".log");
    }

    private IOException broken(String why) {
        return new IOException(why + ": see " + log());
    }
}
