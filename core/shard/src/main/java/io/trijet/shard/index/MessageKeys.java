// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.TagAndKeys;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.index.KeyHash;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.kept.KeyReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;

/// Feeds the key index: a message's unique key and each word of its KEYS, with its topic. Owned by the shard's lane.
public final class MessageKeys implements IndexFeeder {
    private static final String SEPARATOR = "#";

    private final KeyIndex keys;
    private final TagAndKeys.KeyVisitor<IndexedMessage> addKey = this::addKey;
    private final TagAndKeys.KeyVisitor<IndexedMessage> stageKey = this::stageKey;

    // The previous message's topic, and the part of the hash that its keys share.
    private String lastTopic = "";
    private long begunHash = KeyHash.begin(lastTopic, SEPARATOR);

    public MessageKeys(KeyIndex keys) {
        this.keys = keys;
    }

    /// Returns the index key for a message key in a topic.
    public static String indexed(String topic, String key) {
        return topic + SEPARATOR + key;
    }

    /// Reports the index keys of all messages in a record's payload to `listener`.
    public static void read(MemorySegment payload, long position, KeyReader.Listener listener) {
        for (long at = 0; at < payload.byteSize(); at += MessageCodec.storedBytes(payload, at)) {
            var topic = MessageCodec.topic(payload, at);
            long message = position + at;
            long storeMillis = MessageCodec.storeTimestamp(payload, at);
            forEach(
                    MessageCodec.properties(payload, at),
                    key -> listener.key(indexed(topic, key), message, storeMillis));
        }
    }

    @Override
    public void add(IndexedMessage message) {
        visitKeys(message, addKey);
    }

    @Override
    public boolean stage(IndexedMessage message) {
        visitKeys(message, stageKey);
        return true;
    }

    @Override
    public void addStaged() {
        keys.appendStaged();
    }

    @Override
    public void clearStaged() {
        keys.clearStaged();
    }

    private void visitKeys(IndexedMessage message, TagAndKeys.KeyVisitor<IndexedMessage> visitor) {
        if (!message.queue().topic().equals(lastTopic)) {
            lastTopic = message.queue().topic();
            begunHash = KeyHash.begin(lastTopic, SEPARATOR);
        }
        message.tagAndKeys().forEachKey(message, visitor);
    }

    private void addKey(IndexedMessage message, byte[] bytes, int from, int to) {
        long hash = KeyHash.finish(begunHash, bytes, from, to);
        keys.append(hash, message.record(), message.position(), message.storeMillis());
    }

    private void stageKey(IndexedMessage message, byte[] bytes, int from, int to) {
        long hash = KeyHash.finish(begunHash, bytes, from, to);
        keys.stage(hash, message.record(), message.position(), message.storeMillis());
    }

    /// Returns the number of entries that the messages would add to the key index: one for each message's unique
    /// key, and one for each of its other keys.
    public static long count(List<MessageDraft> drafts) {
        long[] count = {drafts.size()};
        Consumer<String> counter = _ -> count[0]++;
        for (int i = 0; i < drafts.size(); i++) forEachWord(drafts.get(i).properties(), counter);
        return count[0];
    }

    private static void forEach(MessageProperties properties, Consumer<String> action) {
        properties.get(PropertyNames.UNIQUE_KEY).ifPresent(action);
        forEachWord(properties, action);
    }

    private static void forEachWord(MessageProperties properties, Consumer<String> action) {
        var words = properties.get(PropertyNames.KEYS).orElse("");
        for (int at = 0; at < words.length(); ) {
            int space = words.indexOf(' ', at);
            int end = space < 0 ? words.length() : space;
            if (end > at) action.accept(words.substring(at, end));
            at = end + 1;
        }
    }

    @Override
    public void restart(long position, StateSnapshot checkpoint) throws IOException {
        keys.resetTo(position);
    }
}
