// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.SizedMap.KeySizer;
import io.trijet.shard.state.SizedMap.Sizer;
import io.trijet.storage.PersistentMap;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The bytes of heap that each item of replicated state takes, with compact object headers and compressed references.
/// Pure. `StateSizesTest` compares the figures with a real heap.
public final class StateSizes {
    /// The size of a `PersistentMap` or `TreeMap` node.
    private static final int ENTRY = 32;

    /// The size of a `Long` or a `QueueKey`.
    private static final int SMALL = 16;

    /// The size of a list, excluding its elements.
    private static final int LIST = 32;

    private static final int REFERENCE = 4;

    /// The size of a `SizedMap`, excluding its entries.
    private static final int MAP = 40;

    /// The size of an unmodifiable `TreeMap` and its views, excluding its entries.
    private static final int TREE = 112;

    static final int OFFSET = ENTRY + 2 * SMALL;

    /// The size of a `Delivery` and its entries in both indexes of its queue.
    static final int DELIVERY = 48 + 2 * ENTRY + SMALL;

    /// The size of a lock's logged age, which it has only while it is overdue, and of the entry for its last renewal.
    /// Only the leader stores that entry, but any replica may become the leader.
    static final int LOCK_TIMES = 24 + 96;

    /// The size of a pending transaction, its `CheckTurns`, and its entry in the snapshot being written.
    static final int TRANSACTION = ENTRY + SMALL + 56 + 48 + 32;

    private static final KeySizer<String> NAMES = (name, _) -> ENTRY + text(name);
    private static final KeySizer<QueueKey> QUEUES = new QueueSizer();

    static final Sizer<QueueKey, Long> OFFSETS = new Sizer<>(QUEUES, _ -> SMALL);
    static final Sizer<QueueKey, QueueLock> LOCKS = new Sizer<>(QUEUES, lock -> lockOf(lock.owner()));
    static final Sizer<QueueKey, QueueDeliveries> DELIVERIES = new Sizer<>(QUEUES, queue -> 80 + queue.bytes());
    static final Sizer<String, List<Integer>> STARTS = byName(StateSizes::counts);
    static final Sizer<String, GroupStart> GROUP_STARTS = byName(StateSizes::start);
    static final Sizer<String, Departure> DEPARTURES = byName(_ -> 0);
    static final Sizer<QueueKey, FilteredRange> FILTERED = new Sizer<>(QUEUES, _ -> 32);
    static final Sizer<String, String> TEXTS = byName(StateSizes::text);
    static final Sizer<String, User> USERS = byName(StateSizes::user);
    static final Sizer<String, Acl> ACLS = byName(StateSizes::acl);
    static final Sizer<String, RolesOfUser> ROLES = byName(given -> SMALL + list(given.roles(), StateSizes::text));
    static final Sizer<Long, ArchivedFile> FILES =
            new Sizer<>((_, _) -> ENTRY + SMALL, file -> 56 + text(file.object()));
    static final Sizer<DropTable.Key, Drop> DROPS = new Sizer<>((key, _) -> drop(key), _ -> 0);
    static final Sizer<String, Long> RELEASED = byName(_ -> SMALL);

    private StateSizes() {}

    /// Returns an upper bound for the heap size of a group's departure from a topic, or of a `FilteredRange`.
    public static long unowed(String group, String topic) {
        return MAP + 2L * ENTRY + 3L * SMALL + text(group) + text(topic);
    }

    static <V> Sizer<String, V> byName(ToLongFunction<V> values) {
        return new Sizer<>(NAMES, values);
    }

    static long map(SizedMap<?, ?> map) {
        return MAP + map.bytes();
    }

    /// Returns the heap size of a queue lock, including the topic name, which only the group's first lock in that
    /// topic has to store.
    public static long lock(String topic, String client) {
        return ENTRY + SMALL + text(topic) + lockOf(client);
    }

    private static long lockOf(String client) {
        return 24 + text(client) + LOCK_TIMES;
    }

    /// Returns the heap size of a count of dropped messages and its key, which share their strings.
    public static long drop(DropTable.Key key) {
        return ENTRY + 24 + 40 + text(key.group()) + text(key.topic());
    }

    /// Returns the worst-case heap size of one queue offset (watermark) in the `DropTable`. The worst case is a
    /// group's first entry, which also needs a map and the group and topic names.
    public static long watermark(StateChange.GroupOffset watermark) {
        return ENTRY
                + MAP
                + text(watermark.group())
                + OFFSET
                + text(watermark.queue().topic());
    }

    /// Returns the worst-case heap size of a batch of popped messages, in which each of its messages gets its own
    /// invisible time.
    static long delivery(Delivery delivery) {
        return delivery.count() * (DELIVERY + text(delivery.attemptId()));
    }

    /// Returns the size of a topic or group config, excluding its name.
    static long config(NamedConfig<?> config) {
        long bytes = switch (config) {
            case TopicConfig _ -> 40;
            case GroupConfig group ->
                64
                        + group.retryPolicy()
                                .map(policy -> 2 * SMALL + list(policy.delaysMillis(), _ -> SMALL))
                                .orElse(0L);
        };
        if (config.attributes().isEmpty()) return bytes;
        for (var each : config.attributes().entrySet()) bytes += ENTRY + text(each.getKey()) + text(each.getValue());
        return TREE + bytes;
    }

    static long perBroker(PerBroker<?> configs) {
        long bytes = TREE + config(configs.common());
        for (var each : configs.byBroker().entrySet())
            bytes += ENTRY
                    + text(each.getKey())
                    + (each.getValue().equals(configs.common()) ? 0 : config(each.getValue()));
        return bytes;
    }

    /// Returns the size of a string and its array. Empty strings cost nothing, because the state shares one
    /// instance.
    static long text(String text) {
        if (text.isEmpty()) return 0;
        int width = 1;
        for (int i = 0; i < text.length() && width == 1; i++) if (text.charAt(i) > 0xFF) width = 2;
        return 24 + Math.ceilDiv(12 + (long) width * text.length(), 8) * 8;
    }

    private static long user(User user) {
        return 24
                + text(user.sealedSecret())
                + user.rotation()
                        .map(rotation -> 56 + text(rotation.formerSealed()))
                        .orElse(0L);
    }

    public static long acl(Acl acl) {
        return 24 + policies(acl.custom()) + policies(acl.defaults());
    }

    private static long policies(List<PolicyEntry> entries) {
        return list(
                entries,
                entry -> 48
                        + text(entry.resource().name())
                        + list(entry.actions(), _ -> 0)
                        + list(entry.sources(), range -> 56 + text(range.toString())));
    }

    private static long start(GroupStart start) {
        return SMALL + list(start.offsets(), offsets -> list(offsets, offset -> offset > Byte.MAX_VALUE ? SMALL : 0));
    }

    /// Returns the size of a list of integers. Small `Integer`s cost nothing, because the JVM caches them.
    private static long counts(List<Integer> counts) {
        return list(counts, count -> count > Byte.MAX_VALUE ? SMALL : 0);
    }

    private static <T> long list(List<T> list, ToLongFunction<T> element) {
        long bytes = list.isEmpty() ? 0 : LIST;
        for (var each : list) bytes += REFERENCE + element.applyAsLong(each);
        return bytes;
    }

    /// Computes the heap size of queue keys. Within a map, the keys of one topic share the topic name string, which
    /// is larger than the rest of an entry.
    private static final class QueueSizer implements KeySizer<QueueKey> {
        @Override
        public long bytes(QueueKey queue, PersistentMap<QueueKey, ?> others) {
            return ENTRY + SMALL + (sibling(queue, others) == null ? text(queue.topic()) : 0);
        }

        @Override
        public QueueKey shared(QueueKey queue, PersistentMap<QueueKey, ?> others) {
            var sibling = sibling(queue, others);
            return sibling == null ? queue : new QueueKey(sibling.topic(), queue.queueId());
        }

        private static @Nullable QueueKey sibling(QueueKey queue, PersistentMap<QueueKey, ?> others) {
            var first = others.ceilingKey(new QueueKey(queue.topic(), Integer.MIN_VALUE));
            return first != null && first.topic().equals(queue.topic()) ? first : null;
        }
    }
}
