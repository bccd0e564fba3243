// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;

/// One message for display, in the order in which the messages of a topic are listed.
record MessageRow(Position position, FoundMessage message) implements Comparable<MessageRow> {
    /// The heap size of a map entry with two strings, excluding their characters.
    private static final int PROPERTY_BYTES = 112;

    /// A message's sort key in its topic: by store time, then by queue. `shard` is the number of its shard.
    record Position(long millis, int shard, int queueId, long queueOffset) implements Comparable<Position> {
        private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::millis)
                .thenComparingInt(Position::shard)
                .thenComparingInt(Position::queueId)
                .thenComparingLong(Position::queueOffset);

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }

        /// Returns -1, 0 or 1 as the given queue sorts before, equal to or after this message's queue.
        int compareQueue(int otherShard, int otherQueue) {
            int byGroup = Integer.compare(otherShard, shard);
            return byGroup != 0 ? byGroup : Integer.compare(otherQueue, queueId);
        }

        /// Returns this position as the cursor that a caller passes to get the next page.
        String text() {
            return millis + "." + shard + "." + queueId + "." + queueOffset;
        }

        static Position parse(String text) {
            var parts = text.split("\\.", -1);
            try {
                if (parts.length == 4)
                    return new Position(
                            Long.parseLong(parts[0]),
                            Integer.parseInt(parts[1]),
                            Integer.parseInt(parts[2]),
                            Long.parseLong(parts[3]));
            } catch (NumberFormatException _) {
                // Reported below.
            }
            throw Problem.wrongParameter("after is '" + text + "'", "use the value of 'next' from the previous page");
        }
    }

    /// Creates the row for a stored message, with at most `maxText` bytes of its body.
    static MessageRow of(StoredMessage message, int shardNumber, String shard, int maxText) {
        var properties = new TreeMap<String, String>();
        message.properties().forEach(properties::put);
        var position = new Position(message.storeTimestamp(), shardNumber, message.queueId(), message.queueOffset());
        var found = new FoundMessage(
                message.offsetMessageId(),
                Optional.ofNullable(properties.get(PropertyNames.UNIQUE_KEY)),
                message.topic(),
                shard,
                message.queueId(),
                message.queueOffset(),
                Optional.ofNullable(properties.get(PropertyNames.KEYS)),
                Optional.ofNullable(properties.get(PropertyNames.TAGS)),
                message.bornTimestamp(),
                message.bornHost().toString(),
                message.storeTimestamp(),
                message.reconsumeTimes(),
                properties,
                Optional.of(MessageText.of(message, maxText)));
        return new MessageRow(position, found);
    }

    /// Returns the heap size of the message's properties and body text.
    static long heapBytes(FoundMessage message) {
        long bytes = message.body().map(body -> body.text().length()).orElse(0);
        for (var property : message.properties().entrySet())
            bytes += PROPERTY_BYTES
                    + property.getKey().length()
                    + property.getValue().length();
        return bytes;
    }

    @Override
    public int compareTo(MessageRow other) {
        return position.compareTo(other.position);
    }
}
