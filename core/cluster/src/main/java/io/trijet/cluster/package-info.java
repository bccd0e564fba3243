// SPDX-License-Identifier: Apache-2.0
/// What all shards of a node share: its configuration, its knowledge of the other nodes, and its metrics.
@NullMarked
package io.trijet.cluster;

import org.jspecify.annotations.NullMarked;
