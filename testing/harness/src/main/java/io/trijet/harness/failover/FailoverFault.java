// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import java.util.Locale;

/// What `trijet failover --fault` does, as steps of a trial.
enum FailoverFault {
    KILL("kill busiest"),
    PAUSE("pause busiest"),
    LATE("late busiest, hold 2"),
    LATE_FSYNC("late-fsync busiest, hold 2"),
    ROLLING("roll, hold 4");

    private final String steps;

    FailoverFault(String steps) {
        this.steps = steps;
    }

    String steps() {
        return steps;
    }

    /// The node goes on, slowly.
    boolean isSlowness() {
        return this == LATE || this == LATE_FSYNC;
    }

    /// As it is typed.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
