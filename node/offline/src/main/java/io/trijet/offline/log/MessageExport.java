// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.log;

import io.trijet.environment.Disk;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.runtime.text.JsonPage;
import io.trijet.storage.LogInspection;
import io.trijet.storage.LogInspection.Report;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import tools.jackson.databind.json.JsonMapper;

/// Prints the messages of a log as JSON, one object per line, oldest first. `stored` has the whole stored message, so
/// that `trijet send --file` can resend it.
record MessageExport(String brokerName, long from, PrintStream to) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    Report print(Disk shard, long segmentBytes) throws IOException {
        return LogInspection.walk(shard, segmentBytes, (entry, payload) -> {
            if (entry.kind() == RecordKind.MESSAGES && entry.position() >= from)
                print(entry.position(), payload.bytes());
        });
    }

    /// Prints the messages of the truncated tails in `diverged/`. If a file cannot be read, throws after printing
    /// the others.
    void printDiverged(Disk shard) throws IOException {
        var unread = new ArrayList<String>();
        for (var tail : LogInspection.diverged(shard)) {
            try {
                var records = RecordReader.verifying(
                        LogInspection.divergedBytes(shard, tail), tail.from().position());
                while (records.next())
                    if (records.kind() == RecordKind.MESSAGES && records.position() >= from)
                        print(records.position(), records.payload());
            } catch (IOException e) {
                unread.add(String.valueOf(e.getMessage()));
            }
        }
        if (!unread.isEmpty())
            throw new IOException(
                    String.join("; ", unread) + ". All other messages were printed. If a crash interrupted the"
                            + " writing of a file, the next file for that position has its messages");
    }

    /// Prints the messages of one record. `position` is the record's position, at which a log can be truncated.
    private void print(long position, MemorySegment messages) {
        long next = 0;
        for (var message : MessageCodec.decodeAll(messages)) {
            to.println(JSON.writeValueAsString(line(position, message, messages.asSlice(next, message.storedBytes()))));
            next += message.storedBytes();
        }
    }

    private LinkedHashMap<String, Object> line(long position, StoredMessage message, MemorySegment stored) {
        return JsonPage.of("position", position)
                .with("brokerName", brokerName)
                .with("topic", message.topic())
                .with("queueId", message.queueId())
                .with("queueOffset", message.queueOffset())
                .with("storedAt", Instant.ofEpochMilli(message.storeTimestamp()).toString())
                .with(
                        "messageId",
                        message.properties().get(PropertyNames.UNIQUE_KEY).orElse(""))
                .with("stored", Base64.getEncoder().encodeToString(stored.toArray(ValueLayout.JAVA_BYTE)));
    }
}
