// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.index.QueueKey;

/// The tables of a `BrokerState` while a change is applied to them. The tables are immutable; the draft is owned by
/// the call that creates the next state.
final class StateDraft {
    private static final NestedMap<String, String> NO_KEY_VALUES = NestedMap.empty(StateSizes.TEXTS);
    private static final SizedMap<QueueKey, Long> NO_FIRST_OFFSETS = StateSizes.OFFSETS.empty();

    Catalog catalog = Catalog.EMPTY;
    OffsetTable offsets = OffsetTable.EMPTY;
    SizedMap<QueueKey, Long> firstOffsets = NO_FIRST_OFFSETS;
    UnowedTable unowed = UnowedTable.EMPTY;
    LockTable locks = LockTable.EMPTY;
    Deliveries deliveries = Deliveries.NONE;
    DropTable drops = DropTable.EMPTY;
    NestedMap<String, String> keyValues = NO_KEY_VALUES;
    ClusterSettings cluster = ClusterSettings.FIRST;
    ArchiveTable archive = ArchiveTable.EMPTY;

    void apply(StateChange change) {
        switch (change) {
            case StateChange.TopicsPut(var topics) -> catalog = catalog.withTopics(topics);
            case StateChange.TopicsDeleted(var names) -> names.forEach(this::deleteTopic);
            case StateChange.GroupsPut(var groups) -> catalog = catalog.withGroups(groups);
            case StateChange.GroupDeleted(var group, var cleanOffsets) -> deleteGroup(group, cleanOffsets);
            case StateChange.OffsetsCommitted(var commits) -> offsets = offsets.withCommits(commits);
            case StateChange.OffsetsReset(var wanted) -> {
                offsets = offsets.withResets(wanted);
                deliveries = deliveries.withoutQueues(wanted);
            }
            case StateChange.ResetTaken(var group, var queue) -> offsets = offsets.withoutReset(group, queue);
            case StateChange.GroupStarted(var group, var topic, var queueCounts) ->
                offsets = offsets.withStart(group, topic, queueCounts);
            case StateChange.StartStored(var group, var topic, var start) ->
                catalog = catalog.with(catalog.starts().with(group, topic, start));
            case StateChange.QueueBegan(var queue, long first) -> firstOffsets = firstOffsets.with(queue, first);
            case StateChange.TopicLeft left -> unowed = unowed.after(left);
            case StateChange.TopicResumed resumed -> unowed = unowed.after(resumed);
            case StateChange.TopicRemoved(var group, var topic) -> removeTopic(group, topic);
            case StateChange.FilterPassed passed -> unowed = unowed.after(passed);
            case StateChange.Popped(var next, var popped) -> {
                offsets = offsets.withPops(next);
                deliveries = deliveries.with(popped);
            }
            case StateChange.InvisibleUntil(var popped) -> deliveries = deliveries.with(popped);
            case StateChange.Acknowledged(var messages) -> deliveries = deliveries.without(messages);
            case StateChange.Dropped dropped -> {
                dropped.cause().ifPresent(this::apply);
                drops = drops.after(dropped);
            }
            case StateChange.DropsForgotten(long untilMillis) -> drops = drops.withoutTotalsUntil(untilMillis);
            case StateChange.KeyValuePut(var namespace, var key, var value) ->
                keyValues = keyValues.with(namespace, key, value);
            case StateChange.KeyValueDeleted(var namespace, var key) -> keyValues = keyValues.without(namespace, key);
            case StateChange.QueuesLocked locked -> locks = locks.after(locked);
            case StateChange.LockClockSet clock -> locks = locks.after(clock);
            case StateChange.QueuesUnlocked(var group, var queues) -> locks = locks.without(group, queues);
            case StateChange.UserPut(var user) -> set(catalog.access().with(user));
            case StateChange.SecretsUsed(var uses) -> set(catalog.access().after(uses));
            case StateChange.RolesGiven(var given) -> set(catalog.access().with(given));
            case StateChange.UserDeleted(var name) -> set(catalog.access().without(name));
            case StateChange.AclPut(var acl) -> set(catalog.access().with(acl));
            case StateChange.LevelRaised(int raised) -> cluster = cluster.atLevel(raised);
            case StateChange.NodesListed listed -> cluster = cluster.with(listed);
            case StateChange.SettingsChanged changed ->
                catalog = catalog.with(catalog.settings().after(changed));
            case StateChange.FileArchived archived -> archive = archive.after(archived);
            case StateChange.FilesDropped dropped -> archive = archive.after(dropped);
            case StateChange.ObjectsReleased released -> archive = archive.after(released);
            case StateChange.ObjectsForgotten forgotten -> archive = archive.after(forgotten);
        }
    }

    private void set(AccessTable access) {
        catalog = catalog.with(access);
    }

    /// Deletes a topic, and all consumer groups' state for its queues.
    private void deleteTopic(String name) {
        var first = new QueueKey(name, Integer.MIN_VALUE);
        // The exclusive upper bound: the smallest string that sorts after the name.
        var end = new QueueKey(name + '\0', Integer.MIN_VALUE);
        catalog = catalog.withoutTopic(name).with(catalog.starts().withoutTopic(name));
        firstOffsets = firstOffsets.withoutRange(first, end);
        offsets = offsets.withoutRange(first, end);
        unowed = unowed.withoutRange(first, end);
        locks = locks.withoutRange(first, end);
        deliveries = deliveries.withoutRange(first, end);
        drops = drops.withoutWatermarks(first, end);
    }

    private void removeTopic(String group, String topic) {
        var first = new QueueKey(topic, Integer.MIN_VALUE);
        var end = new QueueKey(topic + '\0', Integer.MIN_VALUE);
        catalog = catalog.with(catalog.starts().without(group, topic));
        offsets = offsets.withoutRange(group, first, end);
        unowed = unowed.withoutRange(group, first, end);
        locks = locks.withoutRange(group, first, end);
        deliveries = deliveries.withoutRange(group, first, end);
        drops = drops.withoutWatermarks(group, first, end);
    }

    private void deleteGroup(String group, boolean cleanOffsets) {
        catalog = catalog.withoutGroup(group);
        if (cleanOffsets) {
            catalog = catalog.with(catalog.starts().withoutGroup(group));
            offsets = offsets.withoutGroup(group);
            unowed = unowed.withoutGroup(group);
            drops = drops.withoutWatermarks(group);
        }
        locks = locks.withoutGroup(group);
        deliveries = deliveries.withoutGroup(group);
    }
}
