// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Option;

/// The confirmation prompt of commands that delete or reorder messages: a mixin that adds `--yes`.
///
/// The warnings are always printed. The prompt appears only on a terminal, so scripts keep working.
final class Confirmation {
    private static final Set<String> YES = Set.of("y", "yes");

    @Option(names = "--yes", description = "do not ask for confirmation before deleting or reordering messages")
    private boolean isGiven;

    /// A function that shows a prompt and returns the typed line; empty without a terminal.
    private final Optional<UnaryOperator<String>> terminal;

    Confirmation() {
        this(Output.isTerminal() ? Optional.of(Confirmation::readLine) : Optional.empty());
    }

    Confirmation(Optional<UnaryOperator<String>> terminal) {
        this.terminal = terminal;
    }

    private static String readLine(String prompt) {
        return Optional.ofNullable(System.console())
                .map(console -> console.readLine("%s", prompt))
                .orElse("");
    }

    /// Prints the warnings, if any, and prompts for confirmation on a terminal. Throws if the user declines.
    void ask(List<String> warnings, Consumer<String> print) throws Failure {
        print(warnings, print);
        if (warnings.isEmpty() || isGiven || terminal.isEmpty()) return;
        var answer = terminal.get().apply("Continue? [y/N] ");
        if (!YES.contains(answer.strip().toLowerCase(Locale.ROOT)))
            throw new Failure(ExitCode.REJECTED, "nothing was changed", "--yes skips the confirmation");
    }

    /// Prints the warnings of a command that changes nothing.
    static void print(List<String> warnings, Consumer<String> print) {
        warnings.forEach(warning -> print.accept("warning: " + warning));
    }

    /// Returns whether the user can confirm an action: either `--yes` was passed, or a terminal is available for a
    /// prompt.
    boolean isAvailable() {
        return isGiven || terminal.isPresent();
    }
}
