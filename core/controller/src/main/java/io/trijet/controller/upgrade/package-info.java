// SPDX-License-Identifier: Apache-2.0
/// Finishes a cluster upgrade: `ClusterUpgrade` raises the feature level, which enables what only the new version
/// supports (docs/decisions/0051). Depends on no feature: each checks for the level that it needs.
@NullMarked
package io.trijet.controller.upgrade;

import org.jspecify.annotations.NullMarked;
