// SPDX-License-Identifier: Apache-2.0
/// The configuration of a node, as validated values. Start with `NodeConfig` and `Limit`, the table of limits. Files
/// are read by the `config` module, not here.
@NullMarked
package io.trijet.cluster.config;

import org.jspecify.annotations.NullMarked;
