// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.upgrade;

/// Result of a request to end an upgrade.
public sealed interface UpgradeOutcome {
    /// The cluster has this feature level, and will never have a lower one.
    record Finished(int level) implements UpgradeOutcome {}

    /// It may still have the one before. `why` tells the obstacle.
    record Unfinished(String why) implements UpgradeOutcome {}
}
