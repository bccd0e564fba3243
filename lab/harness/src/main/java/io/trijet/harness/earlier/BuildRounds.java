// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.earlier;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs the same benchmark alternately with both builds, each with its own launcher, clients and nodes. The order
/// changes each round, so that a machine that slows down or speeds up favours neither.
record BuildRounds(Path present, EarlierBuild earlier, List<String> load, Consumer<String> progress) {
    BuildRounds {
        load = List.copyOf(load);
    }

    BuildComparison run(int rounds) throws Failure, InterruptedException {
        var measured = new ArrayList<BuildComparison.Round>();
        for (int round = 0; round < rounds; round++) {
            progress.accept("round " + (round + 1) + " of " + rounds);
            boolean isFirst = round % 2 == 0;
            var before = isFirst ? measure(earlier.directory()) : null;
            var now = measure(present);
            measured.add(new BuildComparison.Round(now, before == null ? measure(earlier.directory()) : before));
        }
        return new BuildComparison(earlier.commit(), "./trijet " + String.join(" ", load), measured);
    }

    private BuildFigures measure(Path checkout) throws Failure, InterruptedException {
        var line = new ArrayList<String>();
        line.add(checkout.resolve("trijet").toString());
        line.addAll(load);
        line.addAll(List.of("-o", "json"));
        var command = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT);
        Process process;
        byte[] said;
        try {
            process = command.start();
            process.getOutputStream().close();
            said = process.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new Failure(ExitCode.INTERNAL, checkout + " cannot be measured: " + e.getMessage(), "", e);
        }
        int code = process.waitFor();
        if (code != ExitCode.DONE && code != ExitCode.NO)
            throw new Failure(
                    ExitCode.NO,
                    "the benchmark of " + checkout + " exited with code " + code,
                    "the earlier build may not support one of these options: omit it");
        return BuildFigures.of(said, code == ExitCode.DONE);
    }
}
