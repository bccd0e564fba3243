// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.shard.config.NodeList;
import io.trijet.shard.state.StateChange.GroupOffset;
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
    private final NestedMap<QueueKey, Long> offsets;
    private final NestedMap<QueueKey, Long> resets;
    /// By group and topic: see `StateChange.GroupStarted`.
    private final NestedMap<String, List<Integer>> starts;

    private final NestedMap<QueueKey, String> locks;
    private final Deliveries deliveries;
    private final NestedMap<String, String> keyValues;
    private final ClusterSettings cluster;
    private final ArchiveTable archive;

    /// That of an empty log.
    public BrokerState() {
        this(
                Catalog.EMPTY,
                NestedMap.empty(StateSizes.OFFSETS),
                NestedMap.empty(StateSizes.OFFSETS),
                NestedMap.empty(StateSizes.STARTS),
                NestedMap.empty(StateSizes.LOCKS),
                Deliveries.NONE,
                NestedMap.empty(StateSizes.TEXTS),
                ClusterSettings.FIRST,
                ArchiveTable.EMPTY);
    }

    private BrokerState(
            Catalog catalog,
            NestedMap<QueueKey, Long> offsets,
            NestedMap<QueueKey, Long> resets,
            NestedMap<String, List<Integer>> starts,
            NestedMap<QueueKey, String> locks,
            Deliveries deliveries,
            NestedMap<String, String> keyValues,
            ClusterSettings cluster,
            ArchiveTable archive) {
        this.catalog = catalog;
        this.offsets = offsets;
        this.resets = resets;
        this.starts = starts;
        this.locks = locks;
        this.deliveries = deliveries;
        this.keyValues = keyValues;
        this.cluster = cluster;
        this.archive = archive;
    }

    /// The state that the change makes of this one.
    public BrokerState after(StateChange change) {
        return switch (change) {
            case StateChange.TopicsPut(var topics) -> with(catalog.withTopics(topics));
            case StateChange.TopicsDeleted(var names) -> withoutTopics(names);
            case StateChange.GroupsPut(var groups) -> with(catalog.withGroups(groups));
            case StateChange.GroupDeleted(var group, var cleanOffsets) -> withoutGroup(group, cleanOffsets);
            case StateChange.OffsetsCommitted(var commits) -> withOffsets(committed(commits), resets);
            case StateChange.OffsetsReset(var wanted) ->
                withOffsets(put(offsets, wanted), put(resets, wanted)).with(deliveries.withoutQueues(wanted));
            case StateChange.ResetTaken(var group, var queue) -> withOffsets(offsets, resets.without(group, queue));
            case StateChange.GroupStarted(var group, var topic, var queueCounts) ->
                withStarts(starts.with(group, topic, queueCounts));
            case StateChange.Popped(var next, var popped) -> popped(next).with(deliveries.with(popped));
            case StateChange.InvisibleUntil(var popped) -> with(deliveries.with(popped));
            case StateChange.Acknowledged(var messages) -> with(deliveries.without(messages));
            case StateChange.KeyValuePut(var namespace, var key, var value) ->
                with(keyValues.with(namespace, key, value));
            case StateChange.KeyValueDeleted(var namespace, var key) -> with(keyValues.without(namespace, key));
            case StateChange.QueuesLocked(var group, var client, var queues) -> locked(group, client, queues);
            case StateChange.QueuesUnlocked(var group, var queues) -> unlocked(group, queues);
            case StateChange.UserPut(var user) ->
                with(catalog.with(catalog.access().with(user)));
            case StateChange.SecretsUsed(var uses) ->
                with(catalog.with(catalog.access().after(uses)));
            case StateChange.RolesGiven(var given) ->
                with(catalog.with(catalog.access().with(given)));
            case StateChange.UserDeleted(var name) ->
                with(catalog.with(catalog.access().without(name)));
            case StateChange.AclPut(var acl) ->
                with(catalog.with(catalog.access().with(acl)));
            case StateChange.LevelRaised(int raised) -> with(cluster.atLevel(raised));
            case StateChange.NodesListed listed -> with(cluster.with(listed));
            case StateChange.SettingsChanged changed ->
                with(catalog.with(catalog.settings().after(changed)));
            case StateChange.FileArchived archived -> with(archive.after(archived));
            case StateChange.FilesDropped dropped -> with(archive.after(dropped));
            case StateChange.ObjectsReleased released -> with(archive.after(released));
            case StateChange.ObjectsForgotten forgotten -> with(archive.after(forgotten));
        };
    }

    /// Topics, subscription groups, users and settings.
    public Catalog catalog() {
        return catalog;
    }

    /// The queue offset that the group wants next, if it ever said so. Commits that are being gathered are not in
    /// it: ask `StateMachine.offset`.
    public OptionalLong offset(String group, QueueKey queue) {
        return optional(offsets.get(group, queue));
    }

    /// A reset of which the group's consumers have not been notified.
    public OptionalLong pendingReset(String group, QueueKey queue) {
        return optional(resets.get(group, queue));
    }

    /// How many queues the topic had on each shard when the group started to consume it here, if that was recorded.
    public Optional<List<Integer>> queueCountsAtStart(String group, String topic) {
        return Optional.ofNullable(starts.get(group, topic));
    }

    /// The number of groups and topics for which that was recorded.
    public int startCount() {
        return starts.size();
    }

    /// All offsets of a group, by queue.
    public SortedMap<QueueKey, Long> offsetsOf(String group) {
        return offsets.of(group);
    }

    /// Groups that have an offset anywhere, sorted.
    public Collection<String> groupsWithOffsets() {
        return offsets.names();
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
        return offsets.size();
    }

    /// Locked queues of all groups.
    public int lockCount() {
        return locks.size();
    }

    /// The heap that this state takes, and that it can come to without new work.
    public long bytes() {
        return catalogBytes()
                + offsets.bytes()
                + resets.bytes()
                + starts.bytes()
                + locks.bytes()
                + deliveries.byGroup().bytes()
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
        return offsets;
    }

    NestedMap<QueueKey, Long> resets() {
        return resets;
    }

    NestedMap<String, List<Integer>> starts() {
        return starts;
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
        return with(catalog.withVersions(topicsVersion, groupsVersion));
    }

    private BrokerState with(ClusterSettings newCluster) {
        return new BrokerState(catalog, offsets, resets, starts, locks, deliveries, keyValues, newCluster, archive);
    }

    private BrokerState with(ArchiveTable newArchive) {
        return new BrokerState(catalog, offsets, resets, starts, locks, deliveries, keyValues, cluster, newArchive);
    }

    private BrokerState with(Catalog newCatalog) {
        return new BrokerState(newCatalog, offsets, resets, starts, locks, deliveries, keyValues, cluster, archive);
    }

    private BrokerState with(NestedMap<String, String> newKeyValues) {
        return new BrokerState(catalog, offsets, resets, starts, locks, deliveries, newKeyValues, cluster, archive);
    }

    private BrokerState withOffsets(NestedMap<QueueKey, Long> newOffsets, NestedMap<QueueKey, Long> newResets) {
        return new BrokerState(catalog, newOffsets, newResets, starts, locks, deliveries, keyValues, cluster, archive);
    }

    private BrokerState with(Deliveries newDeliveries) {
        return new BrokerState(catalog, offsets, resets, starts, locks, newDeliveries, keyValues, cluster, archive);
    }

    /// The pop starts at the reset offset, so no consumer needs to be notified of the reset.
    private BrokerState popped(List<GroupOffset> next) {
        var left = resets;
        for (var each : next) left = left.without(each.group(), each.queue());
        return withOffsets(put(offsets, next), left);
    }

    private BrokerState withStarts(NestedMap<String, List<Integer>> newStarts) {
        return new BrokerState(catalog, offsets, resets, newStarts, locks, deliveries, keyValues, cluster, archive);
    }

    private BrokerState withLocks(NestedMap<QueueKey, String> newLocks) {
        return new BrokerState(catalog, offsets, resets, starts, newLocks, deliveries, keyValues, cluster, archive);
    }

    /// What groups kept for the topics' queues goes with them.
    private BrokerState withoutTopics(List<String> names) {
        var state = this;
        for (var name : names) {
            var first = new QueueKey(name, Integer.MIN_VALUE);
            // With the least text above the name.
            var end = new QueueKey(name + '\0', Integer.MIN_VALUE);
            state = new BrokerState(
                    state.catalog.withoutTopic(name),
                    state.offsets.withoutRange(first, end),
                    state.resets.withoutRange(first, end),
                    state.starts.withoutRange(name, end.topic()),
                    state.locks.withoutRange(first, end),
                    state.deliveries.withoutRange(first, end),
                    keyValues,
                    cluster,
                    archive);
        }
        return state;
    }

    private BrokerState withoutGroup(String group, boolean cleanOffsets) {
        return new BrokerState(
                catalog.withoutGroup(group),
                cleanOffsets ? offsets.without(group) : offsets,
                cleanOffsets ? resets.without(group) : resets,
                cleanOffsets ? starts.without(group) : starts,
                locks.without(group),
                deliveries.withoutGroup(group),
                keyValues,
                cluster,
                archive);
    }

    /// A queue ignores commits until a consumer has been notified of its reset.
    private NestedMap<QueueKey, Long> committed(List<GroupOffset> commits) {
        if (resets.size() == 0) return put(offsets, commits);
        var taken = commits.stream()
                .filter(commit -> resets.get(commit.group(), commit.queue()) == null)
                .toList();
        return put(offsets, taken);
    }

    /// One after the other: what follows of the same group is put together.
    private static NestedMap<QueueKey, Long> put(NestedMap<QueueKey, Long> all, List<GroupOffset> list) {
        var changed = all;
        for (int i = 0; i < list.size(); ) {
            var group = list.get(i).group();
            var ofGroup = changed.sized(group);
            for (; i < list.size() && list.get(i).group().equals(group); i++)
                ofGroup = ofGroup.with(list.get(i).queue(), list.get(i).queueOffset());
            changed = changed.with(group, ofGroup);
        }
        return changed;
    }

    private BrokerState locked(String group, String client, List<QueueKey> queues) {
        var owners = locks.sized(group);
        for (var queue : queues) owners = owners.with(queue, client);
        return withLocks(locks.with(group, owners));
    }

    private BrokerState unlocked(String group, List<QueueKey> queues) {
        var owners = locks.sized(group);
        for (var queue : queues) owners = owners.without(queue);
        return withLocks(locks.with(group, owners));
    }

    private static OptionalLong optional(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
