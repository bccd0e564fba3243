// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.upgrade;

/// The result of a request to finish an upgrade.
public sealed interface UpgradeOutcome {
    /// The cluster has this feature level, and will never have a lower one.
    record Finished(int level) implements UpgradeOutcome {}

    /// The cluster may still have the previous level. `why` names the obstacle.
    record Unfinished(String why) implements UpgradeOutcome {}
}
