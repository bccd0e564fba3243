// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.apply.ClusterFileWriter;
import io.trijet.tools.apply.PresentState;
import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.EnumSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `trijet export`: prints a cluster's current state as a file for `trijet apply`.
@Command(
        name = "export",
        header = "Write topics, groups, users and quotas to a file",
        description = {
            "Prints topics, consumer groups, users, roles, policies, quotas and settings as a file for trijet apply.",
            "Secrets are not included."
        })
public final class ExportCommand implements Callable<Integer> {
    @Mixin
    private CommandContext context = new CommandContext();

    @Override
    public Integer call() throws Failure {
        var present = PresentState.read(context.admins(), EnumSet.allOf(Section.class));
        var sections = ClusterFileWriter.describe(present);
        context.output.print(sections, () -> ClusterFileWriter.yaml(sections));
        return ExitCode.DONE;
    }
}
