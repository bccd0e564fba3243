// SPDX-License-Identifier: Apache-2.0
/// `trijet format` and `trijet restore`: create the data directories of new nodes.
///
/// Start with `NewDirectories`; `ClusterIds` decides which cluster they belong to.
@NullMarked
package io.trijet.offline.directory;

import org.jspecify.annotations.NullMarked;
