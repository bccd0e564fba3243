// SPDX-License-Identifier: Apache-2.0
/// The path of a request from a listener to its shard, on this node or another.
///
/// Start with `route.RequestRouter`. `access` authorizes requests, `quota` and `overload` throttle them, `forward`
/// sends them to a leader on another node, and `client` tracks the connected clients. Nothing here depends on a
/// handler.
@NullMarked
package io.trijet.dispatch;

import org.jspecify.annotations.NullMarked;
