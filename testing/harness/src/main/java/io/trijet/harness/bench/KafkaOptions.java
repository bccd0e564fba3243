// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Options of `bench` that have a meaning for Kafka.
/// All others are refused, so that nobody takes a figure for what it is not.
final class KafkaOptions {
    private static final Set<String> ABOUT_THE_LOAD = new TreeSet<>(
            Set.of("--messages", "--size", "--threads", "--batch", "--rate", "--warmup", "--queues", "--topic"));
    private static final Set<String> ABOUT_THE_COMMAND =
            Set.of("--peer", "--data", "--no-progress", "--output", "--url", "--token-file", "--beside-lab");

    private KafkaOptions() {}

    static void check(ParseResult typed) throws Failure {
        for (var option : typed.matchedOptions()) {
            var name = option.longestName();
            if (!ABOUT_THE_LOAD.contains(name) && !ABOUT_THE_COMMAND.contains(name)) throw refused(option);
        }
    }

    private static Failure refused(OptionSpec option) {
        return new Failure(
                ExitCode.USAGE,
                option.longestName()
                        + " has no meaning for Kafka: it has one mode, and its official producer is used by"
                        + " threads that each wait for their answers",
                "--peer kafka goes with " + String.join(", ", ABOUT_THE_LOAD));
    }
}
