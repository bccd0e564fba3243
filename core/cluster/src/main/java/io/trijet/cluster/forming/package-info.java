// SPDX-License-Identifier: Apache-2.0
/// Forms a cluster from nodes that were formatted separately, before any of them votes. Start with `ClusterForming`. No
/// handler exists and no log is open at that point, so this package imports neither.
@NullMarked
package io.trijet.cluster.forming;

import org.jspecify.annotations.NullMarked;
