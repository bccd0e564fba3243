// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

/// One part of a `DrillScenario`. Each drill has its own topics, groups and users.
interface Drill {
    /// Sends the drill's requests to a healthy cluster, and checks their outcomes.
    void run();

    /// Called after each crash to check that the drill's results have survived.
    void recheck();
}
