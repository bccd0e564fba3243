// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.index.IndexedMessage;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueRunRepair;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.util.function.BiConsumer;

/// Reads the consume queue entries of messages from the log, for the repair of an index file.
public record LoggedMessages(Log log, Tuning tuning) implements QueueRunRepair.Messages {
    private static final Tunable PIECE_BYTES = new Tunable("LoggedMessages.PIECE_BYTES", 1 << 20, 64);

    @Override
    public long startPosition() {
        return log.startPosition();
    }

    @Override
    public long read(long position, BiConsumer<QueueRunRepair.Place, QueueEntry> visitor) throws IOException {
        if (position >= log.writtenEnd()) throw new IOException("the log has no record at " + position);
        var message = new IndexedMessage(tuning);
        try (var view = log.view(position, tuning.get(PIECE_BYTES))) {
            var records = RecordReader.verifying(view.bytes(), position);
            while (records.next()) {
                if (records.kind() != RecordKind.MESSAGES) continue;
                for (message.begin(records); message.next(); )
                    visitor.accept(
                            new QueueRunRepair.Place(message.queue(), message.queueOffset()), message.queueEntry());
            }
            return records.end();
        }
    }
}
