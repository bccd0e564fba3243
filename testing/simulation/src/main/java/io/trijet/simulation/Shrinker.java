// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Finds a smaller run of a seed that still fails the same check: fewer kinds of faults, less time with faults, fewer
/// clients, fewer nodes, fewer reduced sizes.
///
/// Keeps a step only if the first failing check is still the one of the whole run. Bounded: tries every kind
/// of fault once per round, and ends after a round without progress.
final class Shrinker {
    private static final int MAX_ROUNDS = 4;

    private final long seed;
    private final String check;
    private final Function<RunOptions, RunResult> run;
    private final Consumer<String> progress;
    private RunOptions smallest;
    private Set<String> reducedSizes;

    /// Creates a shrinker. `failed` is the seed's result with the original options, `whole`.
    Shrinker(
            long seed,
            RunOptions whole,
            RunResult failed,
            Function<RunOptions, RunResult> run,
            Consumer<String> progress) {
        this.seed = seed;
        this.run = run;
        this.smallest = whole;
        reducedSizes = failed.reducedSizes().keySet();
        this.progress = progress;
        check = firstCheck(failed).orElseThrow(() -> new IllegalArgumentException("seed " + seed + " did not fail"));
    }

    RunOptions shrink() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            var before = smallest;
            restoreSizes(List.copyOf(reducedSizes));
            shortenFaults();
            dropFaults();
            halveClients();
            removeNodes();
            if (smallest.equals(before)) break;
        }
        return smallest;
    }

    /// Restores the named sizes to their usual values. If the failure then disappears, tries each half of the list.
    private void restoreSizes(List<String> names) {
        var rest = new TreeSet<>(reducedSizes);
        names.forEach(rest::remove);
        boolean areRestored = !rest.isEmpty() && keepIfItFails(smallest.withOnlySizes(rest));
        if (areRestored || names.size() <= 1) return;
        restoreSizes(names.subList(0, names.size() / 2));
        restoreSizes(names.subList(names.size() / 2, names.size()));
    }

    private void shortenFaults() {
        while (smallest.faultNanos() >= 2 * RunPlan.SECOND) {
            long half = smallest.faultNanos() / 2 / RunPlan.SECOND * RunPlan.SECOND;
            if (!keepIfItFails(smallest.withFaultNanos(half))) break;
        }
        while (smallest.faultNanos() > RunPlan.SECOND
                && keepIfItFails(smallest.withFaultNanos(smallest.faultNanos() - RunPlan.SECOND))) {
            // The loop condition shortens the run by one second at a time.
        }
    }

    private void dropFaults() {
        for (var fault : plan().faults()) keepIfItFails(smallest.without(fault));
    }

    private void halveClients() {
        for (int max = plan().load().producers() / 2; max >= 1; max /= 2)
            if (!keepIfItFails(smallest.withProducers(max))) break;
        for (int max = plan().load().consumers() / 2; max >= 1; max /= 2)
            if (!keepIfItFails(smallest.withConsumers(max))) break;
    }

    private void removeNodes() {
        if (plan().mode() != ReplicationMode.RAFT) return;
        for (int nodes = plan().nodes() - 2; nodes >= 3; nodes -= 2)
            if (!keepIfItFails(smallest.withNodes(nodes))) break;
    }

    private RunPlan plan() {
        return RunPlan.draw(new World(seed), smallest);
    }

    private boolean keepIfItFails(RunOptions smaller) {
        var result = run.apply(smaller);
        boolean fails = firstCheck(result).filter(check::equals).isPresent();
        if (fails) {
            smallest = smaller;
            reducedSizes = result.reducedSizes().keySet();
            progress.accept("still fails: " + String.join(" ", options(smaller)));
        }
        return fails;
    }

    private static Optional<String> firstCheck(RunResult result) {
        return result.violations().stream().map(Violation::check).findFirst();
    }

    /// Returns the command line arguments that reproduce the given options.
    static List<String> options(RunOptions choice) {
        List<String> all = new ArrayList<>();
        choice.mode().ifPresent(mode -> all.add("--mode " + mode.name().toLowerCase(Locale.ROOT)));
        if (choice.faultNanos() != Main.FAULT_SECONDS * RunPlan.SECOND)
            all.add("--fault-seconds " + choice.faultNanos() / RunPlan.SECOND);
        if (!choice.with().isEmpty()) all.add("--with " + names(choice.with()));
        if (!choice.without().isEmpty()) all.add("--without " + names(choice.without()));
        choice.producers().ifPresent(max -> all.add("--producers " + max));
        choice.consumers().ifPresent(max -> all.add("--consumers " + max));
        choice.nodes().ifPresent(nodes -> all.add("--nodes " + nodes));
        if (!choice.onlySizes().isEmpty()) all.add("--only-sizes " + String.join(",", choice.onlySizes()));
        return all;
    }

    private static String names(Set<Fault> faults) {
        return String.join(",", faults.stream().map(Fault::name).toList());
    }
}
