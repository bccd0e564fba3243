// SPDX-License-Identifier: Apache-2.0
/// The way of a client's request to the shard that it concerns, on this node or another,
/// and the addresses of the shards for clients. Start with `RequestRouter` and `KnownLeaders`. Knows no handler.
@NullMarked
package io.trijet.shard.route;

import org.jspecify.annotations.NullMarked;
