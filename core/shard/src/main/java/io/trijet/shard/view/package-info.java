// SPDX-License-Identifier: Apache-2.0
/// Immutable status views of a node for operators, metrics and tests. Start with `NodeView`. Imports no handler:
/// features add their own data.
@NullMarked
package io.trijet.shard.view;

import org.jspecify.annotations.NullMarked;
