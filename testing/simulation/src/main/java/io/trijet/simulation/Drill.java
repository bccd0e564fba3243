// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

/// One part of a `DrillScenario`. Each drill has its own topics, groups and users.
interface Drill {
    /// Makes its requests on a healthy cluster, and checks their outcomes.
    void run();

    /// Checks what must still hold after a crash. It is called after each.
    void recheck();
}
