// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.Verification;
import io.trijet.protocol.text.TextTable;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `trijet verify`: has the lab read back every message. Exit code 1 if any is lost or replicas differ.
@Command(
        name = "verify",
        header = "Compare every acknowledged message with every replica",
        description = "Compares every acknowledged message with every live replica."
                + " Exit code 0: all are present, 1: some are lost or replicas differ.")
public final class VerifyCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    @Mixin
    private CommandContext context = new CommandContext();

    @Override
    public Integer call() throws Failure, InterruptedException {
        context.output.report("reading every message back from every live replica ...");
        try (var lab = context.cluster().lab()) {
            var verdict = lab.post("/v1/verify", Map.of(), Verification.class, TIMEOUT);
            context.output.print(verdict, () -> toText(verdict));
            return verdict.ok() ? ExitCode.DONE : ExitCode.NO;
        }
    }

    static String toText(Verification verdict) {
        var table = new TextTable(
                "ACKNOWLEDGED",
                "FOUND",
                "LOST",
                "NOT YET SERVED",
                "DUPLICATED",
                "OUT OF ORDER",
                "REPLICAS IDENTICAL",
                "OK");
        table.row(
                verdict.acknowledged(),
                verdict.found(),
                verdict.lost(),
                verdict.notYetServed(),
                verdict.duplicated(),
                verdict.outOfOrder(),
                yesNo(verdict.replicasIdentical()),
                yesNo(verdict.ok()));
        return verdict.whatToDo().isEmpty() ? table.toString() : table + verdict.whatToDo() + "\n";
    }

    private static String yesNo(boolean answer) {
        return answer ? "yes" : "no";
    }
}
