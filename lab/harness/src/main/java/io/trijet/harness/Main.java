// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness;

import io.trijet.harness.bug.BugCommand;
import io.trijet.harness.chaos.ChaosCommand;
import io.trijet.harness.compare.ComparingBenchCommand;
import io.trijet.harness.failover.FailoverCommand;
import io.trijet.tools.cli.CommandLineProgram;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/// The command line of the test harness: `trijet bench`, `bug`, `chaos` and `failover`.
@Command(
        name = "trijet",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        description = "Benchmarks clusters, and injects faults into temporary clusters.",
        subcommands = {ComparingBenchCommand.class, BugCommand.class, ChaosCommand.class, FailoverCommand.class})
public final class Main {
    Main() {}

    public static void main(String[] arguments) {
        CommandLineProgram.run(new Main(), arguments);
    }
}
