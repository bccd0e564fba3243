// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeList;
import io.trijet.protocol.body.Drop;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The replicated broker state, built from the log's STATE records: topics, subscription groups, consumer
/// offsets, popped messages, key values, queue locks, users, settings, the feature level, the nodes, archived files.
///
/// Immutable and thread-safe: a change creates a new state that shares everything unchanged, so keeping an older state
/// costs almost nothing. `after` is total and deterministic: the same changes in the same order produce the same state
/// on every member, byte for byte in `StateSnapshot`. The built-in topics of every broker are in `Topics`, not here.
public final class BrokerState {
    /// The namespace of key values that has the broker names which an operator closed to producers.
    public static final String CLOSED_BROKERS = "TRIJET_CLOSED_BROKERS";

    private final Catalog catalog;
    private final OffsetTable offsets;
    private final NestedMap<QueueKey, String> locks;
    private final Deliveries deliveries;
    private final DropTable drops;
    private final NestedMap<String, String> keyValues;
    private final ClusterSettings cluster;
    private final ArchiveTable archive;

    /// That of an empty log.
    public BrokerState() {
        this(new StateDraft());
    }

    private BrokerState(StateDraft draft) {
        catalog = draft.catalog;
        offsets = draft.offsets;
        locks = draft.locks;
        deliveries = draft.deliveries;
        drops = draft.drops;
        keyValues = draft.keyValues;
        cluster = draft.cluster;
        archive = draft.archive;
    }

    private StateDraft draft() {
        var draft = new StateDraft();
        draft.catalog = catalog;
        draft.offsets = offsets;
        draft.locks = locks;
        draft.deliveries = deliveries;
        draft.drops = drops;
        draft.keyValues = keyValues;
        draft.cluster = cluster;
        draft.archive = archive;
        return draft;
    }

    /// The state that the change makes of this one.
    public BrokerState after(StateChange change) {
        var draft = draft();
        draft.apply(change);
        return new BrokerState(draft);
    }

    /// Topics, subscription groups, users and settings.
    public Catalog catalog() {
        return catalog;
    }

    /// The queue offset that the group wants next, if it ever said so. Commits that are being gathered are not in
    /// it: ask `StateMachine.offset`.
    public OptionalLong offset(String group, QueueKey queue) {
        return optional(offsets.committed().get(group, queue));
    }

    /// A reset that no consumer of the group has confirmed.
    public OptionalLong pendingReset(String group, QueueKey queue) {
        return optional(offsets.resets().get(group, queue));
    }

    public SortedMap<QueueKey, Long> pendingResetsOf(String group, String topic) {
        return offsets.resets().of(group).subMap(new QueueKey(topic, 0), new QueueKey(topic, Integer.MAX_VALUE));
    }

    /// Groups that have a pending reset, sorted.
    public Collection<String> groupsWithResets() {
        return offsets.resets().names();
    }

    /// How many queues the topic had on each shard when the group started to consume it here, if that was recorded.
    public Optional<List<Integer>> queueCountsAtStart(String group, String topic) {
        return Optional.ofNullable(offsets.starts().get(group, topic));
    }

    /// The groups for which that was recorded.
    public Collection<String> startedGroups() {
        return offsets.starts().names();
    }

    /// The group's topics for which that was recorded.
    public Collection<String> startedTopics(String group) {
        return offsets.starts().of(group).keySet();
    }

    /// The number of groups and topics for which that was recorded.
    public int startCount() {
        return offsets.starts().size();
    }

    /// All offsets of a group, by queue.
    public SortedMap<QueueKey, Long> offsetsOf(String group) {
        return offsets.committed().of(group);
    }

    /// Groups that have an offset anywhere, sorted.
    public Collection<String> groupsWithOffsets() {
        return offsets.committed().names();
    }

    /// The client that owns a queue for ordered consumption, or null.
    public @Nullable String lockOwner(String group, QueueKey queue) {
        return locks.get(group, queue);
    }

    /// Those that the consumer group's members have locked.
    public Collection<QueueKey> lockedQueues(String group) {
        return locks.of(group).keySet();
    }

    /// What the group popped from the queue and did not acknowledge.
    public QueueDeliveries deliveries(String group, QueueKey queue) {
        return deliveries.of(group, queue);
    }

    /// The same for all queues of the group that have any.
    public SortedMap<QueueKey, QueueDeliveries> deliveriesOf(String group) {
        return deliveries.of(group);
    }

    /// Messages that all groups popped and did not acknowledge.
    public long invisibleCount() {
        return deliveries.messages();
    }

    /// The totals of dropped messages, by group, topic and reason.
    public Collection<Drop> drops() {
        return drops.totals().values();
    }

    public DropTable dropTable() {
        return drops;
    }

    public SortedMap<String, String> keyValues(String namespace) {
        return keyValues.of(namespace);
    }

    public int keyValueCount() {
        return keyValues.size();
    }

    /// The cluster's feature level. Only the first shard's state has it.
    public int level() {
        return cluster.level();
    }

    /// The nodes of the cluster with this id. Only the first shard's state has them.
    public NodeList nodes(String clusterId) {
        return cluster.nodes().clusterId().equals(clusterId) ? cluster.nodes().list() : NodeList.AS_FORMED;
    }

    StateChange.NodesListed nodesListed() {
        return cluster.nodes();
    }

    /// The files of kept messages that the archive has, by where they end: each begins after the one before, too.
    public SortedMap<Long, ArchivedFile> archived() {
        return archive.files().map();
    }

    /// Objects of the archive that may be deleted after the grace period, with the time of their release.
    public SortedMap<String, Long> releasedObjects() {
        return archive.released().map();
    }

    /// Consumer offsets of all groups in all queues.
    public int offsetCount() {
        return offsets.committed().size();
    }

    /// Locked queues of all groups.
    public int lockCount() {
        return locks.size();
    }

    /// The heap that this state takes, and that it can come to without new work.
    public long bytes() {
        return catalogBytes()
                + offsets.bytes()
                + locks.bytes()
                + deliveries.byGroup().bytes()
                + drops.bytes()
                + archive.bytes();
    }

    /// The part of `bytes` that every replica holds already.
    public long heldBytes() {
        return bytes()
                - (deliveries.messages() - deliveries.count()) * StateSizes.DELIVERY
                - (long) locks.size() * StateSizes.LOCK_RENEWAL;
    }

    /// The part of `bytes` for the catalog and the key values.
    long catalogBytes() {
        return catalog.bytes() + keyValues.bytes();
    }

    /// The part of `bytes` for the group's unacknowledged messages.
    long deliveryBytes(String group) {
        return deliveries.byGroup().sized(group).bytes();
    }

    NestedMap<QueueKey, Long> offsets() {
        return offsets.committed();
    }

    NestedMap<QueueKey, Long> resets() {
        return offsets.resets();
    }

    NestedMap<String, List<Integer>> starts() {
        return offsets.starts();
    }

    NestedMap<QueueKey, String> locks() {
        return locks;
    }

    Deliveries deliveries() {
        return deliveries;
    }

    NestedMap<String, String> keyValues() {
        return keyValues;
    }

    /// Versions are part of the state: equal on all members.
    BrokerState withVersions(long topicsVersion, long groupsVersion) {
        var draft = draft();
        draft.catalog = catalog.withVersions(topicsVersion, groupsVersion);
        return new BrokerState(draft);
    }

    private static OptionalLong optional(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
