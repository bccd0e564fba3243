// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

/// What `trijet failover --fault` does, as steps of a trial.
enum FailoverFault {
    KILL("kill busiest"),
    PAUSE("pause busiest"),
    ROLLING("roll, hold 4");

    private final String steps;

    FailoverFault(String steps) {
        this.steps = steps;
    }

    String steps() {
        return steps;
    }
}
