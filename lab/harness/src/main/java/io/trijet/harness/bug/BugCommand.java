// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

import io.trijet.harness.cluster.LabPause;
import io.trijet.harness.cluster.TemporaryPlace;
import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The command `trijet lab bug N`, which demonstrates a classic broker bug and its fix.
@Command(
        name = "bug",
        description = {
            "Demonstrates one of five classic bugs of message brokers on temporary clusters:"
                    + " first how it happens, then how it is avoided,"
                    + " both measured in the same way. Takes about a minute.",
            "",
            "1 single point of failure; 2 acknowledged from the page cache;"
                    + " 3 no failure detection; 4 manual failover; 5 two masters"
        })
public final class BugCommand implements Callable<Integer> {
    @Mixin
    private Output output = new Output();

    @Mixin
    private LabPause lab = new LabPause();

    @Parameters(paramLabel = "N", description = "1 to 5")
    private int number;

    @Mixin
    private TemporaryPlace place = new TemporaryPlace();

    @Override
    public Integer call() throws Failure, InterruptedException {
        var bug = Failure.checked(() -> Bug.of(number), "for example ./trijet lab bug 1");
        var below = place.path();
        if (!output.isJson()) output.report(bug.lesson().question());
        try (var _ = lab.hold(output::report)) {
            var result = new BugShow(bug, below, this::report).run();
            if (output.isJson()) output.line(result);
            else output.print(result, result::toText);
        }
        return ExitCode.DONE;
    }

    /// A progress line in the JSON output: the current step of the demonstration.
    private record Step(String type, String step, String text) {}

    private void report(String step, String text) {
        if (output.isJson()) output.line(new Step("step", step, text));
        else output.report(step + ": " + text);
    }
}
