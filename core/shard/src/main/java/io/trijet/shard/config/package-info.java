// SPDX-License-Identifier: Apache-2.0
/// Configuration of a node, as checked values. Start with `NodeConfig` and `Limit`, the table of limits.
/// Reads no file: the module `config` does.
@NullMarked
package io.trijet.shard.config;

import org.jspecify.annotations.NullMarked;
