// SPDX-License-Identifier: Apache-2.0
/// Forms a cluster of nodes that were formatted one by one, before any of them votes. Start with `ClusterForming`.
/// No handler and no log is open at that time, so nothing of them is imported.
@NullMarked
package io.trijet.broker.forming;

import org.jspecify.annotations.NullMarked;
