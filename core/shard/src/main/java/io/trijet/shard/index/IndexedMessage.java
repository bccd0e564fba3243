// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.storage.index.QueueKey;

/// A message of the commit log, as far as indexes need it: `size` bytes at `position`, in the record at
/// `record`. Valid while the log's bytes are shown, for the properties lie there. `preparedTransactionOffset`
/// refers to an earlier message that this one follows, or is 0: what that means, `sysFlag` says.
public record IndexedMessage(
        long record,
        long position,
        int size,
        QueueKey queue,
        long queueOffset,
        long storeMillis,
        int sysFlag,
        long preparedTransactionOffset,
        MessageProperties properties) {}
