// SPDX-License-Identifier: Apache-2.0
/// The control API: health, metrics, the node's status, the console and operators' commands.
///
/// Start with `ControlApi` (the routes), `ApiViews` (the responses), `ControlChanges` (routes that change something)
/// and `HttpAccess` (who may call). Handlers block on virtual threads. They read the node's published state or submit
/// queries to its shards, and never open the log's files themselves.
@NullMarked
package io.trijet.entrance.http;

import org.jspecify.annotations.NullMarked;
