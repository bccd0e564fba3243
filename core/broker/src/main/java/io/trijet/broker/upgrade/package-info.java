// SPDX-License-Identifier: Apache-2.0
/// Ends the upgrade of a cluster: `ClusterUpgrade` raises the feature level, from which on what only the new version
/// knows is used (docs/decisions/0051). Knows no feature: each asks for the level that it needs.
@NullMarked
package io.trijet.broker.upgrade;

import org.jspecify.annotations.NullMarked;
