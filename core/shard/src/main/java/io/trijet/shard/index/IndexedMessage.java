// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.storage.index.QueueKey;

/// A message of the commit log, reduced to what indexes need: `size` bytes at `position`, in the record at `record`.
/// Valid only while the log's bytes are accessible, because the properties point into them. `preparedTransactionOffset`
/// refers to an earlier message that this one follows, or is 0; `sysFlag` determines its meaning.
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
