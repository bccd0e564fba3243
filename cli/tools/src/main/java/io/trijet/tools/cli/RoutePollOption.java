// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import picocli.CommandLine.Option;

/// The option for how long clients may keep using outdated routes.
final class RoutePollOption {
    /// The extra time allowed for sends that a client started before it refreshed its routes.
    private static final int LAST_SENDS_SECONDS = 5;

    @Option(
            names = "--route-poll",
            paramLabel = "TIME",
            defaultValue = "30s",
            converter = UnitOptions.TimeOrSeconds.class,
            description = "how often clients poll their routes:"
                    + " the longest pollNameServerInterval of any client (default: ${DEFAULT-VALUE})")
    private Duration interval = Duration.ofSeconds(30);

    /// Returns the time after a route change by which all clients have stopped sending with the old route.
    Duration routeTtl() throws Failure {
        if (interval.toSeconds() < 1)
            throw new Failure(ExitCode.USAGE, "--route-poll must be at least 1s", "clients poll every 30 s by default");
        return interval.plusSeconds(LAST_SENDS_SECONDS);
    }
}
