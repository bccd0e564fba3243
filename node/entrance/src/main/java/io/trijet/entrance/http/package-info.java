// SPDX-License-Identifier: Apache-2.0
/// The control API: health, metrics, the node's status, and a few operations.
///
/// Start with `ControlApi` (the routes), `ApiViews` (the responses),
/// `ControlChanges` (routes that change something) and `HttpAccess` (who may call).
/// Handlers block on virtual threads, read only the node's published view, and never touch a file.
@NullMarked
package io.trijet.entrance.http;

import org.jspecify.annotations.NullMarked;
