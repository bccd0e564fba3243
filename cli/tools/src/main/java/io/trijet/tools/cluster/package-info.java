// SPDX-License-Identifier: Apache-2.0
/// Clusters as an operator sees them: `SettledRule` (whether all nodes are at rest) and `RollingRestart`. Knows no
/// command line and opens no connection: its callers ask the nodes.
@NullMarked
package io.trijet.tools.cluster;

import org.jspecify.annotations.NullMarked;
