// SPDX-License-Identifier: Apache-2.0
/// What a broker name is: one replicated commit log, the state and indexes that follow from it, what appends to it,
/// the clients that are connected, and the way of a request to the node that leads it.
///
/// Start with `ShardContext` and `state`, which has topics, groups and offsets. `index` and `log` find messages and
/// keep up with the log, `append` and `message` write, `request`, `forward` and `route` bring a request to its log
/// and the answer back. The module `broker` answers the requests; nothing here knows its handlers.
@NullMarked
package io.trijet.shard;

import org.jspecify.annotations.NullMarked;
