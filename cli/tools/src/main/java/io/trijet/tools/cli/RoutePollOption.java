// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import picocli.CommandLine.Option;

/// How long clients may go by routes that have changed.
final class RoutePollOption {
    /// For what they began before they asked again.
    private static final int LAST_SENDS_SECONDS = 5;

    @Option(
            names = "--route-poll",
            paramLabel = "TIME",
            defaultValue = "30s",
            converter = UnitOptions.TimeOrSeconds.class,
            description =
                    "how often clients ask for routes: the longest pollNameServerInterval of any (default: ${DEFAULT-VALUE})")
    private Duration interval = Duration.ofSeconds(30);

    /// After this time no client sends by an earlier route.
    Duration known() throws Failure {
        if (interval.toSeconds() < 1)
            throw new Failure(ExitCode.USAGE, "--route-poll is at least 1s", "clients ask every 30 s by default");
        return interval.plusSeconds(LAST_SENDS_SECONDS);
    }
}
