// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeList;
import io.trijet.protocol.body.Drop;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The replicated broker state, built from the log's STATE records: topics, subscription groups, consumer offsets,
/// popped messages, key values, queue locks, users, settings, the feature level, the nodes, archived files.
///
/// Immutable and thread-safe: a change creates a new state that shares everything unchanged, so keeping an older state
/// costs almost nothing. `after` is total and deterministic: the same changes in the same order produce the same state
/// on every member, byte for byte in `StateSnapshot`. The built-in topics of every broker are in `SystemTopics`, not
/// here.
public final class BrokerState {
    /// The key-value namespace that lists the shards which an operator has closed to producers.
    public static final String CLOSED_BROKERS = "TRIJET_CLOSED_BROKERS";

    private final Catalog catalog;
    private final OffsetTable offsets;
    private final SizedMap<QueueKey, Long> firstOffsets;
    private final UnowedTable unowed;
    private final LockTable locks;
    private final Deliveries deliveries;
    private final DropTable drops;
    private final NestedMap<String, String> keyValues;
    private final ClusterSettings cluster;
    private final ArchiveTable archive;

    /// Creates the state of an empty log.
    public BrokerState() {
        this(new StateDraft());
    }

    private BrokerState(StateDraft draft) {
        catalog = draft.catalog;
        offsets = draft.offsets;
        firstOffsets = draft.firstOffsets;
        unowed = draft.unowed;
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
        draft.firstOffsets = firstOffsets;
        draft.unowed = unowed;
        draft.locks = locks;
        draft.deliveries = deliveries;
        draft.drops = drops;
        draft.keyValues = keyValues;
        draft.cluster = cluster;
        draft.archive = archive;
        return draft;
    }

    /// Returns the state that results from applying the change.
    public BrokerState after(StateChange change) {
        var draft = draft();
        draft.apply(change);
        return new BrokerState(draft);
    }

    /// Returns the catalog of topics, subscription groups, users and settings.
    public Catalog catalog() {
        return catalog;
    }

    /// Returns the group's consumer offset in the queue, or empty if it has none. Excludes commits that are still
    /// being batched; `StateMachine.offset` includes them.
    public OptionalLong offset(String group, QueueKey queue) {
        return optional(offsets.committed().get(group, queue));
    }

    /// Returns the offset from which the group is owed the queue's messages, or empty if it has no offset. This is
    /// for counting only: a consumer continues at `offset`.
    public OptionalLong owedFrom(String group, QueueKey queue) {
        var offset = offset(group, queue);
        return offset.isEmpty() ? offset : OptionalLong.of(owedFrom(group, queue, offset.getAsLong()));
    }

    /// Returns the end of the messages that the group's filter has passed from `offset` on, or else `offset`.
    public long owedFrom(String group, QueueKey queue, long offset) {
        var range = filteredRange(group, queue);
        return range != null && range.offset() == offset ? range.end() : offset;
    }

    public @Nullable FilteredRange filteredRange(String group, QueueKey queue) {
        return unowed.filtered().get(group, queue);
    }

    /// Returns the topics that the group has left.
    public SortedMap<String, Departure> departuresOf(String group) {
        return unowed.departures().of(group);
    }

    /// Returns the target offset of a reset that no consumer of the group has confirmed yet, if any.
    public OptionalLong pendingReset(String group, QueueKey queue) {
        return optional(offsets.resets().get(group, queue));
    }

    public SortedMap<QueueKey, Long> pendingResetsOf(String group, String topic) {
        return offsets.resets().of(group).subMap(new QueueKey(topic, 0), new QueueKey(topic, Integer.MAX_VALUE));
    }

    /// Returns the groups that have a pending offset reset, sorted.
    public Collection<String> groupsWithResets() {
        return offsets.resets().names();
    }

    /// Returns how many queues the topic had, by shard number, when the group first consumed it on this shard.
    /// Returns empty if that was not recorded.
    public Optional<List<Integer>> queueCountsAtStart(String group, String topic) {
        return Optional.ofNullable(offsets.starts().get(group, topic));
    }

    /// Returns the groups for which a start of consumption is recorded.
    public Collection<String> startedGroups() {
        return offsets.starts().names();
    }

    /// Returns the topics for which the group's start of consumption is recorded.
    public Collection<String> startedTopics(String group) {
        return offsets.starts().of(group).keySet();
    }

    /// Returns the number of group and topic pairs for which a start of consumption is recorded.
    public int startCount() {
        return offsets.starts().size();
    }

    /// Returns the offset of the queue's first message since its topic was created, if that was logged.
    public OptionalLong firstOffset(QueueKey queue) {
        return optional(firstOffsets.get(queue));
    }

    /// Returns all offsets of a group, by queue.
    public SortedMap<QueueKey, Long> offsetsOf(String group) {
        return offsets.committed().of(group);
    }

    /// Returns the groups that have an offset in any queue, sorted.
    public Collection<String> groupsWithOffsets() {
        return offsets.committed().names();
    }

    /// Returns a new set of the groups that have an offset or a recorded start of consumption in the topic.
    public NavigableSet<String> groupsOf(String topic) {
        var end = new QueueKey(topic + '\0', Integer.MIN_VALUE);
        var groups = new TreeSet<>(offsets.committed().namesInRange(new QueueKey(topic, Integer.MIN_VALUE), end));
        groups.addAll(offsets.starts().namesInRange(topic, end.topic()));
        return groups;
    }

    /// Returns the client that has locked the queue for ordered consumption, or null.
    public @Nullable String lockOwner(String group, QueueKey queue) {
        var lock = locks.get(group, queue);
        return lock == null ? null : lock.owner();
    }

    /// Returns the queues that the group's consumers have locked.
    public Collection<QueueKey> lockedQueues(String group) {
        return locks.of(group).keySet();
    }

    public LockTable locks() {
        return locks;
    }

    /// Returns the messages that the group has popped from the queue and not acknowledged.
    public QueueDeliveries deliveries(String group, QueueKey queue) {
        return deliveries.of(group, queue);
    }

    /// Returns the group's popped but unacknowledged messages by queue, omitting queues without any.
    public SortedMap<QueueKey, QueueDeliveries> deliveriesOf(String group) {
        return deliveries.of(group);
    }

    /// Returns the number of popped and unacknowledged messages of all groups.
    public long invisibleCount() {
        return deliveries.messages();
    }

    /// Returns the totals of dropped messages, by group, topic and reason.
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

    /// Returns the cluster's feature level, which only the first shard's state records.
    public int level() {
        return cluster.level();
    }

    /// Returns the node list recorded for this cluster id, or `AS_FORMED` (the cluster's initial nodes) if there is
    /// none. Only the first shard's state records it.
    public NodeList nodes(String clusterId) {
        return cluster.nodes().clusterId().equals(clusterId) ? cluster.nodes().list() : NodeList.AS_FORMED;
    }

    StateChange.NodesListed nodesListed() {
        return cluster.nodes();
    }

    /// Returns the archived files, keyed by end position. Their start positions are in the same order.
    public SortedMap<Long, ArchivedFile> archived() {
        return archive.files().map();
    }

    /// Returns the archive objects that may be deleted after the grace period, with the time at which each one's
    /// grace period began.
    public SortedMap<String, Long> releasedObjects() {
        return archive.released().map();
    }

    /// Returns the number of consumer offsets of all groups.
    public int offsetCount() {
        return offsets.committed().size();
    }

    /// Returns the number of queue locks of all groups.
    public int lockCount() {
        return locks.size();
    }

    /// Returns the heap size of this state, including the memory reserved for the growth of existing entries.
    public long bytes() {
        return catalogBytes()
                + catalog.starts().bytes()
                + offsets.bytes()
                + firstOffsets.bytes()
                + unowed.bytes()
                + locks.bytes()
                + deliveries.byGroup().bytes()
                + drops.bytes()
                + archive.bytes();
    }

    /// Returns the heap that this state actually occupies on every replica. Unlike `bytes`, it excludes memory that
    /// is only reserved.
    public long heldBytes() {
        return bytes()
                - (deliveries.messages() - deliveries.count()) * StateSizes.DELIVERY
                - (long) locks.size() * StateSizes.LOCK_TIMES;
    }

    /// Returns the heap size of the catalog and the key-value entries.
    long catalogBytes() {
        return catalog.bytes() + keyValues.bytes();
    }

    /// Returns the heap size of the group's popped but unacknowledged messages.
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

    SortedMap<QueueKey, Long> firstOffsets() {
        return firstOffsets.map();
    }

    UnowedTable unowed() {
        return unowed;
    }

    Deliveries deliveries() {
        return deliveries;
    }

    NestedMap<String, String> keyValues() {
        return keyValues;
    }

    /// Returns a copy with these catalog versions. Versions are replicated state, and equal on all members.
    BrokerState withVersions(long topicsVersion, long groupsVersion) {
        var draft = draft();
        draft.catalog = catalog.withVersions(topicsVersion, groupsVersion);
        return new BrokerState(draft);
    }

    private static OptionalLong optional(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
