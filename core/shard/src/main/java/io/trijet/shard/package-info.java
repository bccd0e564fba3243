// SPDX-License-Identifier: Apache-2.0
/// A shard (a broker name to users): one replicated commit log, the state and indexes derived from it, and the code
/// that appends to it.
///
/// Start with `ShardContext` and `state`, which holds topics, groups and offsets. `index` and `log` look up messages
/// and follow the log, `append` and `message` write, and `request` represents requests and their responses. The
/// `broker` module handles the requests; nothing here depends on its handlers.
@NullMarked
package io.trijet.shard;

import org.jspecify.annotations.NullMarked;
