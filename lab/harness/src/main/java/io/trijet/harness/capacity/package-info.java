// SPDX-License-Identifier: Apache-2.0
/// `trijet bench capacity`: measures a cluster that is filled to its limits. Start with `CapacityRun` and `Contents`
/// (what the cluster is filled with).
@NullMarked
package io.trijet.harness.capacity;

import org.jspecify.annotations.NullMarked;
