// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An offset in a queue of a mirrored topic, and the message that was seen there. Pure.
///
/// `id` is the same for a message and all its copies: a hash of its unique key, and of where and when it was first
/// stored. An offset alone identifies no message, because a site that has lost data assigns it again. Nor does an
/// offset with a time, because two sites under similar load reach the same offset in the same millisecond.
///
/// Text form: `broker-a/3/41/ID`, with a hexadecimal id. Lists are separated by `;`.
record MirroredPlace(String brokerName, int queueId, long offset, long id) {
    private static final Pattern TEXT = Pattern.compile("(.{1,255})/([0-9]{1,9})/([0-9]{1,18})/([0-9a-f]{1,16})");

    /// Computes the id of a message that is not a copy.
    static long id(MessageQueue queue, StoredMessage message) {
        return id(queue, message.queueOffset(), message.bornTimestamp(), message.storeTimestamp(), message);
    }

    /// Computes a message's id from where and when it was first stored, and from the unique key of `content`,
    /// which is that message or a copy. RocketMQ may store a message without a key; then the body's checksum
    /// replaces it. Copies store the id, so this function must never change.
    static long id(MessageQueue queue, long offset, long sentMillis, long storedMillis, StoredMessage content) {
        long hash = 0;
        for (long part : new long[] {queue.brokerName().hashCode(), queue.queueId(), offset, sentMillis, storedMillis})
            hash = mix(hash, part);
        var key = content.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
        for (int i = 0; i < key.length(); i++) hash = mix(hash, key.charAt(i));
        return key.isEmpty() ? mix(hash, content.bodyCrc()) : hash;
    }

    private static long mix(long hash, long part) {
        return Long.rotateLeft((hash ^ part) * 0x9E37_79B9_7F4A_7C15L, 29);
    }

    /// Parses a list of at most `maxCount` message locations, skipping malformed ones.
    static List<MirroredPlace> parseAll(String text, int maxCount) {
        return Stream.of(text.split(";", maxCount + 1))
                .limit(maxCount)
                .map(TEXT::matcher)
                .filter(Matcher::matches)
                .map(parts -> new MirroredPlace(
                        parts.group(1),
                        Integer.parseInt(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseUnsignedLong(parts.group(4), 16)))
                .toList();
    }

    static String text(List<MirroredPlace> places) {
        return places.stream()
                .map(place ->
                        place.brokerName + "/" + place.queueId + "/" + place.offset + "/" + Long.toHexString(place.id))
                .collect(Collectors.joining(";"));
    }

    MessageQueue queue(String topic) {
        return new MessageQueue(topic, brokerName, queueId);
    }
}
