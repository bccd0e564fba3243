// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.earlier;

import io.trijet.tools.cli.Output;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// Option `--against COMMIT` of a benchmark: runs the same command with that commit's build, alternating with the
/// current one.
public final class EarlierBuildOption {
    private static final String AGAINST = "--against";
    private static final String ROUNDS = "--rounds";
    private static final List<String> OWN = List.of(AGAINST, ROUNDS, "-o", "--output");
    private static final List<String> OF_ONE_CLUSTER =
            List.of("--compare", "--beside", "--peer", "--namesrv", "--pids", "--url");

    @Option(
            names = AGAINST,
            paramLabel = "COMMIT",
            description = {
                "also measure the build of this commit, alternating with the current one, and report the ratios",
                "(it is built once in ~/.cache/trijet)"
            })
    private Optional<String> commit = Optional.empty();

    @Option(names = ROUNDS, paramLabel = "N", description = "with --against: number of runs of each build (default: 3)")
    private int rounds = 3;

    public boolean isRequested() {
        return commit.isPresent();
    }

    /// Runs the comparison and returns the exit code, which is 1 if any run of either build exited with 1. `typed`
    /// is the whole command line after `./trijet`.
    public int run(List<String> typed, Output output) throws Failure, InterruptedException {
        if (rounds < 1) throw new Failure(ExitCode.USAGE, "--rounds must be at least 1, was " + rounds, "--rounds 3");
        var load = withoutOwn(typed);
        for (var option : OF_ONE_CLUSTER)
            if (load.stream().anyMatch(word -> word.equals(option) || word.startsWith(option + "=")))
                throw new Failure(
                        ExitCode.USAGE,
                        AGAINST + " starts a cluster of each build, and cannot measure any other cluster",
                        "leave " + option + " away");
        var present = EarlierBuild.checkout(AGAINST);
        var earlier = EarlierBuild.of(present, commit.orElseThrow());
        var comparison = new BuildRounds(present, earlier, load, output::report).run(rounds);
        output.print(comparison, comparison::toText);
        return comparison.isWhole() ? ExitCode.DONE : ExitCode.NO;
    }

    /// Returns the arguments to pass to both builds: all except this class's options and the output format.
    static List<String> withoutOwn(List<String> typed) {
        var load = new ArrayList<String>();
        for (int i = 0; i < typed.size(); i++) {
            var word = typed.get(i);
            if (OWN.contains(word)) i++;
            else if (OWN.stream().noneMatch(option -> word.startsWith(option + "="))) load.add(word);
        }
        return List.copyOf(load);
    }
}
