// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.harness.rounds.Polling;
import io.trijet.tools.Main;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Runs the operator's commands, such as `trijet topic create`, against the given nodes. They run in this process,
/// because starting a JVM for each would delay the clients of a small machine. Single-threaded.
public record OperatorCommands(Supplier<String> nodeUrls, Consumer<String> progress) {
    private static final Duration SUCCEEDS_WITHIN = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /// Runs a command, and returns its standard output. Repeats it while it fails, as an operator would.
    public String run(String... words) throws ClusterException, InterruptedException {
        return run(List.of(words), Set.of(ExitCode.DONE));
    }

    /// Runs a command like `run`, but also accepts the exit code of a negative result.
    public String query(String... words) throws ClusterException, InterruptedException {
        return run(List.of(words), Set.of(ExitCode.DONE, ExitCode.NO));
    }

    private String run(List<String> words, Set<Integer> accepted) throws ClusterException, InterruptedException {
        var out = new StringWriter();
        Polling.retry(SUCCEEDS_WITHIN, PAUSE, () -> runOnce(words, accepted, out));
        return out.toString();
    }

    private void runOnce(List<String> words, Set<Integer> accepted, StringWriter out) throws ClusterException {
        out.getBuffer().setLength(0);
        var err = new StringWriter();
        int code = CommandLineProgram.parserOf(Main.class)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(words.stream(), Stream.of("--node-urls", nodeUrls.get()))
                        .toArray(String[]::new));
        if (accepted.contains(code)) return;
        var what = "trijet " + String.join(" ", words) + " exited with " + code + ": " + (err + " " + out).strip();
        progress.accept(what);
        throw new ClusterException(what, "");
    }
}
