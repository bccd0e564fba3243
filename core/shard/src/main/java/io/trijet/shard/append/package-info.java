// SPDX-License-Identifier: Apache-2.0
/// Appends records on the leader and reports when they are committed. Start with `Appender`, the only writer of a
/// shard's log above replication. `PendingAppends` holds the uncommitted records and reports their `AppendOutcome`.
/// Record contents are opaque here.
@NullMarked
package io.trijet.shard.append;

import org.jspecify.annotations.NullMarked;
