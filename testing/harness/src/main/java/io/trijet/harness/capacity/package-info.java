// SPDX-License-Identifier: Apache-2.0
/// `trijet bench capacity`: a cluster that holds as much as it may, and what that costs.
/// Start with `CapacityRun` and `Contents` (what the cluster is filled with).
@NullMarked
package io.trijet.harness.capacity;

import org.jspecify.annotations.NullMarked;
