// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.message.MessageWriter;

/// The components with which a shard's leader appends records. `pending` tracks the records that are not committed yet;
/// `messages` appends message records.
record ShardWriting(Appender appender, PendingAppends pending, MessageWriter messages) {}
