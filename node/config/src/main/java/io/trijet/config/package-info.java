// SPDX-License-Identifier: Apache-2.0
/// A node's configuration: keys, values with their sources, and the records built from them.
///
/// Start with `Keys` (all keys), `Configuration` (values with their sources) and `ServerConfig` (the validated result).
/// Nothing reads the configuration after startup.
@NullMarked
package io.trijet.config;

import org.jspecify.annotations.NullMarked;
