// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.time.Duration;

/// How long a reason to reject or accept clients must persist before a node acts on it; only time during which this
/// node was running counts. `meet` is the time that a new node has to reach its first majority.
public record AdmissionDelays(Duration shut, Duration open, Duration meet) {
    private static final Duration CEILING = Duration.ofMinutes(1);

    public AdmissionDelays {
        check("shut", shut);
        check("open", open);
        check("meet", meet);
    }

    /// Returns the default delays before a node stops or resumes accepting clients.
    ///
    /// An isolated leader disconnects its clients within 1.35 s, before their send timeout of 3 s. The delay before
    /// resuming exceeds the 0.35 s for which a heartbeat is valid, so a single stray heartbeat is not enough.
    public static AdmissionDelays standard() {
        return new AdmissionDelays(Duration.ofSeconds(1), Duration.ofMillis(500), Duration.ofSeconds(5));
    }

    private static void check(String name, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(CEILING) > 0)
            throw new IllegalArgumentException(name + " must be above 0 and at most " + CEILING + ", was " + value);
    }
}
