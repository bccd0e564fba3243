// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeList;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Encodes and decodes state changes: one byte for the kind, then the fields in the order of its record. A list is a
/// count (i32) and its elements, a string is a length and UTF-8, and a queue is its topic and queue id. Codes never
/// change.
public final class StateChangeCodec {
    static final int TOPICS_PUT = 1;
    private static final int TOPICS_DELETED = 2;
    static final int GROUPS_PUT = 3;
    private static final int GROUP_DELETED = 4;
    static final int OFFSETS_COMMITTED = 5;
    static final int OFFSETS_RESET = 6;
    private static final int RESET_TAKEN = 7;
    private static final int KEY_VALUE_PUT = 8;
    private static final int KEY_VALUE_DELETED = 9;
    private static final int QUEUES_LOCKED = 10;
    private static final int QUEUES_UNLOCKED = 11;
    /// The code for locks with more than an owner, which `QUEUES_LOCKED` cannot encode.
    private static final int QUEUES_LOCKED_IN_FULL = 14;

    private static final int LOCK_CLOCK_SET = 15;
    private static final int USER_PUT = 20;
    private static final int USER_DELETED = 21;
    private static final int ACL_PUT = 22;
    private static final int LEVEL_RAISED = 12;
    private static final int NODES_LISTED = 13;
    private static final int POPPED = 30;
    static final int INVISIBLE_UNTIL = 31;
    private static final int ACKNOWLEDGED = 32;
    private static final int GROUP_STARTED = 33;
    private static final int START_STORED = 34;
    private static final int QUEUE_BEGAN = 35;
    private static final int TOPIC_LEFT = 36;
    private static final int TOPIC_RESUMED = 37;
    private static final int TOPIC_REMOVED = 38;
    private static final int FILTER_PASSED = 39;
    private static final int SETTINGS_CHANGED = 40;

    /// The code for a user whose previous secret is still valid, which `USER_PUT` cannot encode.
    private static final int ROTATED_USER_PUT = 41;
    private static final int SECRETS_USED = 42;
    private static final int ROLES_GIVEN = 43;
    private static final int FILE_ARCHIVED = 50;
    private static final int FILES_DROPPED = 51;
    private static final int OBJECTS_RELEASED = 52;
    private static final int OBJECTS_FORGOTTEN = 53;
    static final int DROPPED = 60;
    private static final int DROPS_FORGOTTEN = 61;

    /// The attribute that stores a group's retry policy as JSON. Clients cannot set it.
    private static final String RETRY_POLICY = "groupRetryPolicy";

    private StateChangeCodec() {}

    static byte[] encode(StateChange change) {
        var out = new StateWriter();
        switch (change) {
            case StateChange.TopicsPut(var topics) -> list(out.int8(TOPICS_PUT), topics, StateChangeCodec::topic);
            case StateChange.TopicsDeleted(var names) -> list(out.int8(TOPICS_DELETED), names, StateWriter::text);
            case StateChange.GroupsPut(var groups) -> list(out.int8(GROUPS_PUT), groups, StateChangeCodec::group);
            case StateChange.GroupDeleted(var group, var cleanOffsets) ->
                out.int8(GROUP_DELETED).text(group).bool(cleanOffsets);
            case StateChange.OffsetsCommitted(var offsets) ->
                list(out.int8(OFFSETS_COMMITTED), offsets, StateChangeCodec::offset);
            case StateChange.OffsetsReset(var offsets) ->
                list(out.int8(OFFSETS_RESET), offsets, StateChangeCodec::offset);
            case StateChange.ResetTaken(var group, var queue) ->
                queue(out.int8(RESET_TAKEN).text(group), queue);
            case StateChange.GroupStarted(var group, var topic, var queueCounts) ->
                list(out.int8(GROUP_STARTED).text(group).text(topic), queueCounts, StateWriter::int32);
            case StateChange.StartStored(var group, var topic, var start) ->
                start(out.int8(START_STORED).text(group).text(topic), start);
            case StateChange.QueueBegan(var queue, long firstOffset) -> {
                queue(out.int8(QUEUE_BEGAN), queue);
                out.int64(firstOffset);
            }
            case StateChange.TopicLeft(var group, var topic, var departure) ->
                out.int8(TOPIC_LEFT).text(group).text(topic).bool(departure == Departure.GROUP_DELETED);
            case StateChange.TopicResumed(var group, var topic) ->
                out.int8(TOPIC_RESUMED).text(group).text(topic);
            case StateChange.TopicRemoved(var group, var topic) ->
                out.int8(TOPIC_REMOVED).text(group).text(topic);
            case StateChange.FilterPassed(var group, var queue, var range) -> {
                queue(out.int8(FILTER_PASSED).text(group), queue);
                out.int64(range.offset()).int64(range.end());
            }
            case StateChange.Popped(var next, var deliveries) -> {
                list(out.int8(POPPED), next, StateChangeCodec::offset);
                list(out, deliveries, StateChangeCodec::delivery);
            }
            case StateChange.InvisibleUntil(var deliveries) ->
                list(out.int8(INVISIBLE_UNTIL), deliveries, StateChangeCodec::delivery);
            case StateChange.Acknowledged(var messages) ->
                list(out.int8(ACKNOWLEDGED), messages, StateChangeCodec::offset);
            case StateChange.KeyValuePut(var namespace, var key, var value) ->
                out.int8(KEY_VALUE_PUT).text(namespace).text(key).text(value);
            case StateChange.KeyValueDeleted(var namespace, var key) ->
                out.int8(KEY_VALUE_DELETED).text(namespace).text(key);
            case StateChange.QueuesLocked(var group, var lock, var queues) -> {
                if (lock.isPlain()) out.int8(QUEUES_LOCKED).text(group).text(lock.owner());
                else lock(out.int8(QUEUES_LOCKED_IN_FULL).text(group), lock);
                list(out, queues, StateChangeCodec::queue);
            }
            case StateChange.LockClockSet(long clockMillis, long countedFromMillis) ->
                out.int8(LOCK_CLOCK_SET).int64(clockMillis).int64(countedFromMillis);
            case StateChange.QueuesUnlocked(var group, var queues) ->
                list(out.int8(QUEUES_UNLOCKED).text(group), queues, StateChangeCodec::queue);
            case StateChange.UserPut(var user) ->
                user.rotation()
                        .ifPresentOrElse(
                                rotation -> AccessCodec.rotatedUser(out.int8(ROTATED_USER_PUT), user, rotation),
                                () -> AccessCodec.user(out.int8(USER_PUT), user));
            case StateChange.SecretsUsed(var uses) -> list(out.int8(SECRETS_USED), uses, AccessCodec::use);
            case StateChange.RolesGiven(var given) -> AccessCodec.roles(out.int8(ROLES_GIVEN), given);
            case StateChange.UserDeleted(var name) -> out.int8(USER_DELETED).text(name);
            case StateChange.AclPut(var acl) -> AccessCodec.acl(out.int8(ACL_PUT), acl);
            case StateChange.LevelRaised(int level) -> out.int8(LEVEL_RAISED).int32(level);
            case StateChange.NodesListed(var clusterId, var list) ->
                out.int8(NODES_LISTED).text(clusterId).text(list.toString());
            case StateChange.SettingsChanged(long version, var scope, var set, var removed) -> {
                attributes(out.int8(SETTINGS_CHANGED).int64(version).text(scope), set);
                list(out, removed, StateWriter::text);
            }
            case StateChange.Dropped dropped -> DropCodec.dropped(out.int8(DROPPED), dropped);
            case StateChange.DropsForgotten(long untilMillis) ->
                out.int8(DROPS_FORGOTTEN).int64(untilMillis);
            case StateChange.FileArchived(var file) -> file(out.int8(FILE_ARCHIVED), file);
            case StateChange.FilesDropped(var ends) -> list(out.int8(FILES_DROPPED), ends, StateWriter::int64);
            case StateChange.ObjectsReleased(long millis, var objects) ->
                list(out.int8(OBJECTS_RELEASED).int64(millis), objects, StateWriter::text);
            case StateChange.ObjectsForgotten(var objects) ->
                list(out.int8(OBJECTS_FORGOTTEN), objects, StateWriter::text);
        }
        return out.toBytes();
    }

    static StateChange decode(MemorySegment bytes) {
        var in = new StateReader(bytes);
        var change = change(in);
        in.end();
        return change;
    }

    /// Decodes a state change from a checkpoint, splitting a long list of topics, groups, offsets or popped
    /// messages into several smaller changes. Decoding the whole list at once would take several times the memory
    /// of the resulting state.
    static Iterator<StateChange> decodeInPieces(MemorySegment bytes, int pieceElements) {
        var in = new StateReader(bytes);
        return switch (in.int8()) {
            case TOPICS_PUT -> pieces(in, pieceElements, StateChangeCodec::topic, StateChange.TopicsPut::new);
            case GROUPS_PUT -> pieces(in, pieceElements, StateChangeCodec::group, StateChange.GroupsPut::new);
            case OFFSETS_COMMITTED ->
                pieces(in, pieceElements, StateChangeCodec::offset, StateChange.OffsetsCommitted::new);
            case OFFSETS_RESET -> pieces(in, pieceElements, StateChangeCodec::offset, StateChange.OffsetsReset::new);
            case INVISIBLE_UNTIL ->
                pieces(in, pieceElements, StateChangeCodec::delivery, StateChange.InvisibleUntil::new);
            default -> List.of(decode(bytes)).iterator();
        };
    }

    /// Lazily decodes a list as changes of up to `pieceElements` elements each. Yields at least one change.
    private static <T> Iterator<StateChange> pieces(
            StateReader in,
            int pieceElements,
            Function<StateReader, T> element,
            Function<List<T>, StateChange> change) {
        int count = in.count();
        return IntStream.iterate(count, left -> left > 0 || left == count, left -> left - pieceElements)
                .mapToObj(left -> {
                    var piece = list(in, Math.min(left, pieceElements), element);
                    if (left <= pieceElements) in.end();
                    return change.apply(piece);
                })
                .iterator();
    }

    /// Returns the topics that an encoded change deletes. Returns an empty list for other changes, without decoding
    /// them.
    public static List<String> deletedTopics(MemorySegment bytes) {
        var in = new StateReader(bytes);
        return switch (in.int8()) {
            case TOPICS_DELETED -> list(in, StateReader::text);
            case DROPPED ->
                DropCodec.cause(in).map(StateChangeCodec::deletedTopics).orElse(List.of());
            default -> List.of();
        };
    }

    /// Returns the file that an encoded change archives. Returns empty for other changes, without decoding them.
    public static Optional<ArchivedFile> archivedFile(MemorySegment bytes) {
        var in = new StateReader(bytes);
        return in.int8() == FILE_ARCHIVED ? Optional.of(file(in)) : Optional.empty();
    }

    private static StateChange change(StateReader in) {
        int code = in.int8();
        return switch (code) {
            case TOPICS_PUT -> new StateChange.TopicsPut(list(in, StateChangeCodec::topic));
            case TOPICS_DELETED -> new StateChange.TopicsDeleted(list(in, StateReader::text));
            case GROUPS_PUT -> new StateChange.GroupsPut(list(in, StateChangeCodec::group));
            case GROUP_DELETED -> new StateChange.GroupDeleted(in.text(), in.bool());
            case OFFSETS_COMMITTED -> new StateChange.OffsetsCommitted(list(in, StateChangeCodec::offset));
            case OFFSETS_RESET -> new StateChange.OffsetsReset(list(in, StateChangeCodec::offset));
            case RESET_TAKEN -> new StateChange.ResetTaken(in.text(), queue(in));
            case GROUP_STARTED -> new StateChange.GroupStarted(in.text(), in.text(), list(in, StateReader::int32));
            case START_STORED -> new StateChange.StartStored(in.text(), in.text(), start(in));
            case QUEUE_BEGAN -> new StateChange.QueueBegan(queue(in), in.int64());
            case TOPIC_LEFT ->
                new StateChange.TopicLeft(
                        in.text(), in.text(), in.bool() ? Departure.GROUP_DELETED : Departure.UNSUBSCRIBED);
            case TOPIC_RESUMED -> new StateChange.TopicResumed(in.text(), in.text());
            case TOPIC_REMOVED -> new StateChange.TopicRemoved(in.text(), in.text());
            case FILTER_PASSED ->
                new StateChange.FilterPassed(in.text(), queue(in), new FilteredRange(in.int64(), in.int64()));
            case KEY_VALUE_PUT -> new StateChange.KeyValuePut(in.text(), in.text(), in.text());
            case KEY_VALUE_DELETED -> new StateChange.KeyValueDeleted(in.text(), in.text());
            case QUEUES_LOCKED -> new StateChange.QueuesLocked(in.text(), in.text(), list(in, StateChangeCodec::queue));
            case QUEUES_LOCKED_IN_FULL ->
                new StateChange.QueuesLocked(in.text(), lock(in), list(in, StateChangeCodec::queue));
            case LOCK_CLOCK_SET -> new StateChange.LockClockSet(in.int64(), in.int64());
            case QUEUES_UNLOCKED -> new StateChange.QueuesUnlocked(in.text(), list(in, StateChangeCodec::queue));
            case USER_PUT -> new StateChange.UserPut(AccessCodec.user(in));
            case ROTATED_USER_PUT -> new StateChange.UserPut(AccessCodec.rotatedUser(in));
            case SECRETS_USED -> new StateChange.SecretsUsed(list(in, AccessCodec::use));
            case ROLES_GIVEN -> new StateChange.RolesGiven(AccessCodec.roles(in));
            case USER_DELETED -> new StateChange.UserDeleted(in.text());
            case ACL_PUT -> new StateChange.AclPut(AccessCodec.acl(in));
            case POPPED ->
                new StateChange.Popped(list(in, StateChangeCodec::offset), list(in, StateChangeCodec::delivery));
            case INVISIBLE_UNTIL -> new StateChange.InvisibleUntil(list(in, StateChangeCodec::delivery));
            case ACKNOWLEDGED -> new StateChange.Acknowledged(list(in, StateChangeCodec::offset));
            case LEVEL_RAISED -> new StateChange.LevelRaised(level(in.int32()));
            case NODES_LISTED -> new StateChange.NodesListed(in.text(), nodes(in.text()));
            case SETTINGS_CHANGED ->
                new StateChange.SettingsChanged(in.int64(), in.text(), attributes(in), list(in, StateReader::text));
            case DROPPED -> DropCodec.dropped(in);
            case DROPS_FORGOTTEN -> new StateChange.DropsForgotten(in.int64());
            case FILE_ARCHIVED -> new StateChange.FileArchived(file(in));
            case FILES_DROPPED -> new StateChange.FilesDropped(list(in, StateReader::int64));
            case OBJECTS_RELEASED -> new StateChange.ObjectsReleased(in.int64(), list(in, StateReader::text));
            case OBJECTS_FORGOTTEN -> new StateChange.ObjectsForgotten(list(in, StateReader::text));
            default -> throw new UnknownStateException("change " + code);
        };
    }

    private static void start(StateWriter out, GroupStart start) {
        list(out.bool(start.isDecided()), start.offsets(), (same, offsets) -> list(same, offsets, StateWriter::int64));
    }

    private static GroupStart start(StateReader in) {
        return new GroupStart(in.bool(), list(in, same -> list(same, StateReader::int64)));
    }

    private static void lock(StateWriter out, QueueLock lock) {
        var age = lock.age();
        out.text(lock.owner()).bool(lock.mayOverrun()).bool(age != null);
        if (age != null) out.int64(age.renewedMillis()).int64(age.absentMillis());
    }

    private static QueueLock lock(StateReader in) {
        return new QueueLock(in.text(), in.bool(), in.bool() ? new LockAge(in.int64(), in.int64()) : null);
    }

    private static void file(StateWriter out, ArchivedFile file) {
        out.text(file.object()).int64(file.from()).int64(file.to()).int64(file.bytes());
        out.int32(file.checksum()).int32(file.indexChecksum()).int64(file.newestMillis());
    }

    private static ArchivedFile file(StateReader in) {
        try {
            return new ArchivedFile(in.text(), in.int64(), in.int64(), in.int64(), in.int32(), in.int32(), in.int64());
        } catch (IllegalArgumentException e) {
            throw new UnknownStateException("an archived file: " + e.getMessage());
        }
    }

    private static NodeList nodes(String text) {
        try {
            return NodeList.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UnknownStateException("a node list: " + e.getMessage());
        }
    }

    private static int level(int level) {
        if (level > FeatureLevel.NEWEST)
            throw new UnknownStateException(
                    "feature level " + level + ", this version supports up to " + FeatureLevel.NEWEST);
        return level;
    }

    static void topic(StateWriter out, TopicConfig topic) {
        out.text(topic.name()).int32(topic.readQueues()).int32(topic.writeQueues());
        out.int32(topic.permission()).int32(topic.sysFlag()).bool(topic.ordered());
        attributes(out, topic.attributes());
    }

    private static TopicConfig topic(StateReader in) {
        return new TopicConfig(in.text(), in.int32(), in.int32(), in.int32(), in.int32(), in.bool(), attributes(in));
    }

    static void group(StateWriter out, GroupConfig group) {
        out.text(group.name()).bool(group.consumeEnabled()).bool(group.consumeFromMinEnabled());
        out.bool(group.broadcastEnabled()).bool(group.orderly());
        out.int32(group.retryQueues()).int32(group.maxRetries());
        out.int64(group.brokerId()).int64(group.brokerIdWhenSlow());
        out.bool(group.notifiesChanges()).int32(group.sysFlag()).int32(group.consumeTimeoutMinutes());
        var stored = new TreeMap<>(group.attributes());
        group.retryPolicy().ifPresent(policy -> stored.put(RETRY_POLICY, Json.write(policy.toJson())));
        attributes(out, stored);
    }

    private static GroupConfig group(StateReader in) {
        var stored = new GroupConfig(
                in.text(),
                in.bool(),
                in.bool(),
                in.bool(),
                in.bool(),
                in.int32(),
                in.int32(),
                in.int64(),
                in.int64(),
                in.bool(),
                in.int32(),
                in.int32(),
                Optional.empty(),
                attributes(in));
        var attributes = new TreeMap<>(stored.attributes());
        var policy = attributes.remove(RETRY_POLICY);
        if (policy == null) return stored;
        return stored.withAttributes(attributes)
                .with(JsonObject.builder()
                        .put("groupRetryPolicy", Json.read(policy))
                        .build());
    }

    static void offset(StateWriter out, GroupOffset offset) {
        queue(out.text(offset.group()), offset.queue());
        out.int64(offset.queueOffset());
    }

    static GroupOffset offset(StateReader in) {
        return new GroupOffset(in.text(), queue(in), in.int64());
    }

    /// Writes a delivery. The attempt of an offer, which exists from feature level 6 on, is negated.
    static void delivery(StateWriter out, GroupDelivery popped) {
        queue(out.text(popped.group()), popped.queue());
        var delivery = popped.delivery();
        out.int64(delivery.firstOffset()).int64(delivery.pending());
        out.int32(delivery.isOffer() ? -delivery.attempt() : delivery.attempt());
        out.int64(delivery.poppedMillis()).int64(delivery.dueMillis()).text(delivery.attemptId());
    }

    private static GroupDelivery delivery(StateReader in) {
        var group = in.text();
        var queue = queue(in);
        long firstOffset = in.int64();
        long pending = in.int64();
        int attempt = in.int32();
        return new GroupDelivery(
                group,
                queue,
                new Delivery(firstOffset, pending, Math.abs(attempt), in.int64(), in.int64(), in.text(), attempt < 0));
    }

    private static void queue(StateWriter out, QueueKey queue) {
        out.text(queue.topic()).int32(queue.queueId());
    }

    private static QueueKey queue(StateReader in) {
        return new QueueKey(in.text(), in.int32());
    }

    private static void attributes(StateWriter out, SortedMap<String, String> attributes) {
        out.int32(attributes.size());
        attributes.forEach((key, value) -> out.text(key).text(value));
    }

    private static SortedMap<String, String> attributes(StateReader in) {
        int count = in.count();
        var attributes = new TreeMap<String, String>();
        for (int i = 0; i < count; i++) attributes.put(in.text(), in.text());
        return attributes;
    }

    static <T> void list(StateWriter out, List<T> list, BiConsumer<StateWriter, T> each) {
        out.int32(list.size());
        for (var element : list) each.accept(out, element);
    }

    static <T> List<T> list(StateReader in, Function<StateReader, T> each) {
        return list(in, in.count(), each);
    }

    private static <T> List<T> list(StateReader in, int count, Function<StateReader, T> each) {
        var list = new ArrayList<T>(count);
        for (int i = 0; i < count; i++) list.add(each.apply(in));
        return list;
    }
}
