// SPDX-License-Identifier: Apache-2.0
/// Immutable status views of a node for people, metrics and tests. Start with `NodeView`.
/// Imports no handler: features add their data.
@NullMarked
package io.trijet.broker.view;

import org.jspecify.annotations.NullMarked;
