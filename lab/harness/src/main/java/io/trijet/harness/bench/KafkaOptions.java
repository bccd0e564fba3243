// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// The options of `bench` that apply to Kafka. All others are rejected, so that a result is not mistaken for one with
/// that option.
final class KafkaOptions {
    private static final Set<String> ABOUT_THE_LOAD = new TreeSet<>(
            Set.of("--messages", "--size", "--threads", "--batch", "--rate", "--warmup", "--queues", "--topic"));
    private static final Set<String> ABOUT_THE_COMMAND =
            Set.of("--peer", "--data", "--no-progress", "--output", "--url", "--token-file", "--beside-lab");

    private KafkaOptions() {}

    static void check(ParseResult typed) throws Failure {
        for (var option : typed.matchedOptions()) {
            var name = option.longestName();
            if (!ABOUT_THE_LOAD.contains(name) && !ABOUT_THE_COMMAND.contains(name)) throw rejected(option);
        }
    }

    private static Failure rejected(OptionSpec option) {
        return new Failure(
                ExitCode.USAGE,
                option.longestName() + " does not apply to Kafka: it has one mode,"
                        + " and its official producer is used by threads that send synchronously",
                "--peer kafka supports " + String.join(", ", ABOUT_THE_LOAD));
    }
}
