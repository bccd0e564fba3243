// SPDX-License-Identifier: Apache-2.0
/// The state shared by all shards of a node: its configuration, its knowledge of the other nodes, and its metrics.
@NullMarked
package io.trijet.cluster;

import org.jspecify.annotations.NullMarked;
