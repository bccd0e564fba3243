// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.access.Credentials;
import io.trijet.tools.apply.Admins;
import io.trijet.tools.apply.Change;
import io.trijet.tools.apply.ClusterFacts;
import io.trijet.tools.apply.ClusterFiles;
import io.trijet.tools.apply.ConflictCheck;
import io.trijet.tools.apply.Plan;
import io.trijet.tools.apply.PlanCheck;
import io.trijet.tools.apply.PresentState;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ConflictFailure;
import io.trijet.tools.wire.OwnCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet apply`: makes a cluster's topics, consumer groups, users, roles, quotas and settings match their description
/// in files.
@Command(
        name = "apply",
        header = "Create topics, groups, users and quotas from a file",
        description = {
            "Creates and changes topics, consumer groups, users, roles,"
                    + " policies, quotas and settings to match their description in files.",
            "The command is idempotent: what already matches is left unchanged,"
                    + " and the next run completes an interrupted one, except for a deletion that failed midway."
                    + " docs/apply.md has the keys and rules."
        })
public final class ApplyCommand implements Callable<Integer> {
    @Mixin
    private CommandContext context = new CommandContext();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "a YAML file, a directory of .yaml files,"
                    + " or - for standard input; several are merged into one description")
    private List<String> files = List.of();

    @Option(names = "--dry-run", description = "only show what would change. Exit code 0: no changes, 1: changes")
    private boolean isDryRun;

    @Option(
            names = "--prune",
            description = "also delete what exists in the cluster but not in the files,"
                    + " for each section that the files have")
    private boolean prunes;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    /// The changes that were applied or, in a dry run, would be.
    record Outcome(boolean dryRun, List<Change> changes, List<String> warnings) {}

    @Override
    public Integer call() throws Failure {
        var described = ClusterFiles.read(files, System.getenv(), System.in);
        var admins = context.admins();
        var wanted = described.checked(admins.settings());
        var present = PresentState.read(admins, wanted.sections());
        var self = OwnCredentials.known().map(Credentials::user).orElse("");
        var plan = Plan.of(wanted, present, prunes, self);
        var warnings = new ArrayList<String>();
        if (plan.changes().isEmpty()) {
            // Reads include uncommitted changes, such as those of a failed run, which a new leader may discard.
            awaitCommitted(admins).ifPresent(warnings::add);
            if (warnings.isEmpty()) {
                present = PresentState.read(admins, wanted.sections());
                plan = Plan.of(wanted, present, prunes, self);
            }
        }
        var check = new PlanCheck(wanted, present, plan, ClusterFacts.read(admins, wanted));
        check.requireAccepted();
        check.notes().forEach(context.output::report);
        plan.notes().forEach(context.output::report);
        warnings.addAll(plan.warnings(admins));
        if (isDryRun || plan.changes().isEmpty()) {
            show(plan, warnings);
            Confirmation.print(warnings, context.output::report);
            return plan.changes().isEmpty() ? ExitCode.DONE : ExitCode.NO;
        }
        confirm(plan.deletions(), warnings);
        if (!warnings.isEmpty() || !plan.deletions().isEmpty())
            new ConflictCheck(present, PresentState.read(admins, wanted.sections())).requireUnchanged(plan);
        try {
            plan.run(admins);
        } catch (Failure e) {
            throw e.withHint((e.hint().isEmpty() || e instanceof ConflictFailure ? "" : e.hint() + "\n  ")
                    + "the changes made so far remain: run the same command to finish");
        }
        show(plan, warnings);
        return ExitCode.DONE;
    }

    /// Waits until earlier changes are committed. Returns a warning if the cluster does not confirm that.
    private static Optional<String> awaitCommitted(Admins admins) {
        try {
            admins.cluster().editor().awaitCommitted();
            return Optional.empty();
        } catch (Failure e) {
            return Optional.of("recent changes may still be lost, so run the command again later: " + e.getMessage());
        }
    }

    /// Asks for confirmation. Without a terminal, deletions require `--yes`; other changes only print their
    /// warnings.
    private void confirm(List<Change> deletions, List<String> warnings) throws Failure {
        var all = new ArrayList<>(warnings);
        if (!deletions.isEmpty()) {
            var names = deletions.stream().map(Change::toString).collect(Collectors.joining("\n"));
            if (!confirmation.isAvailable()) {
                Confirmation.print(warnings, context.output::report);
                throw new Failure(
                        ExitCode.REJECTED, "this would delete\n" + names, "confirm with --yes; nothing was changed");
            }
            all.addFirst("--prune deletes\n" + names);
        }
        confirmation.ask(all, context.output::report);
    }

    private void show(Plan plan, List<String> warnings) {
        var changes = plan.changes();
        context.output.print(new Outcome(isDryRun, changes, warnings), () -> text(changes, warnings));
    }

    private String text(List<Change> changes, List<String> warnings) {
        if (changes.isEmpty())
            return warnings.isEmpty()
                    ? "the cluster matches the files\n"
                    : "nothing to change, but the state is unconfirmed\n";
        var lines = changes.stream().map(change -> change + "\n").collect(Collectors.joining());
        Map<Change.Kind, Long> counts =
                changes.stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting()));
        return lines + (isDryRun ? "would make " : "made ") + counts.getOrDefault(Change.Kind.MAKE, 0L)
                + (isDryRun ? ", change " : ", changed ") + counts.getOrDefault(Change.Kind.CHANGE, 0L)
                + (isDryRun ? ", delete " : ", deleted ") + counts.getOrDefault(Change.Kind.DELETE, 0L) + "\n";
    }
}
