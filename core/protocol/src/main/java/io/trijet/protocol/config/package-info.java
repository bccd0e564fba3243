// SPDX-License-Identifier: Apache-2.0
/// The format of a node's configuration file, for the node and for the tools that read the same file.
/// Start with `ConfigText` (the lines), `WrittenValue` (what a value means) and `ClusterAddresses`.
/// All pure; which keys there are is known to the module `config`.
@NullMarked
package io.trijet.protocol.config;

import org.jspecify.annotations.NullMarked;
