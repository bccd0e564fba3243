// SPDX-License-Identifier: Apache-2.0
/// The format of a node's configuration file, for the node and for the tools that read the same file. Start with
/// `ConfigText` (the lines), `WrittenValue` (the meaning of a value) and `ClusterAddresses`. All pure; the keys are
/// defined in the module `config`.
@NullMarked
package io.trijet.protocol.config;

import org.jspecify.annotations.NullMarked;
