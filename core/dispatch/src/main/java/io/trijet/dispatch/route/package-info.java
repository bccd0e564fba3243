// SPDX-License-Identifier: Apache-2.0
/// Routes a client's request to its shard, on this node or another, and provides the shards' client addresses. Start
/// with `RequestRouter` and `KnownLeaders`. Depends on no handler.
@NullMarked
package io.trijet.dispatch.route;

import org.jspecify.annotations.NullMarked;
