// SPDX-License-Identifier: Apache-2.0
/// A node's configuration: keys, values with their sources, and the records built from them.
///
/// Start with `Keys` (all keys), `Configuration` (values with their sources) and `ServerConfig` (the validated result).
/// The file is read only at startup; `ChangedConfiguration` applies later overrides.
@NullMarked
package io.trijet.config;

import org.jspecify.annotations.NullMarked;
