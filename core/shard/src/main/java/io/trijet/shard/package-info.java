// SPDX-License-Identifier: Apache-2.0
/// A shard (a broker name to users): one replicated commit log, the state and indexes derived from it, the code that
/// appends to it, the connected clients, and the routing of requests to its leader.
///
/// Start with `ShardContext` and `state`, which holds topics, groups and offsets. `index` and `log` look up messages
/// and follow the log, `append` and `message` write, and `request`, `forward` and `route` carry a request to its log
/// and the response back. The `broker` module handles the requests; nothing here depends on its handlers.
@NullMarked
package io.trijet.shard;

import org.jspecify.annotations.NullMarked;
