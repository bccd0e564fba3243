// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.NodeList;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// A change of the broker state: the payload of one STATE record. Applied by `BrokerState`, encoded by
/// `StateChangeCodec`. An unknown change stops the node, because skipping it would make replicas diverge.
public sealed interface StateChange {
    /// Creates or replaces topics atomically.
    record TopicsPut(List<TopicConfig> topics) implements StateChange {
        public TopicsPut {
            topics = List.copyOf(topics);
        }
    }

    /// Deletes topics, with the consumer offsets, resets and locks of their queues. Their messages stay in the log.
    record TopicsDeleted(List<String> topics) implements StateChange {
        public TopicsDeleted {
            topics = List.copyOf(topics);
        }
    }

    /// Creates or replaces subscription groups.
    record GroupsPut(List<GroupConfig> groups) implements StateChange {
        public GroupsPut {
            groups = List.copyOf(groups);
        }
    }

    /// Deletes a subscription group, with its locks and its record of unacknowledged messages. Also deletes its
    /// offsets if `cleanOffsets` is true.
    record GroupDeleted(String group, boolean cleanOffsets) implements StateChange {}

    /// Commits consumer offsets. Many clients' commits are batched into one record.
    record OffsetsCommitted(List<GroupOffset> offsets) implements StateChange {
        public OffsetsCommitted {
            offsets = List.copyOf(offsets);
        }
    }

    /// Resets consumer offsets at an operator's request. Offset commits for each queue are then ignored until a
    /// consumer has applied the reset (`ResetTaken`) or pops from the queue.
    record OffsetsReset(List<GroupOffset> offsets) implements StateChange {
        public OffsetsReset {
            offsets = List.copyOf(offsets);
        }
    }

    /// Records that a consumer has applied the offset reset of this queue.
    record ResetTaken(String group, QueueKey queue) implements StateChange {}

    /// Records that the group starts consuming the topic on this shard. `queueCounts` holds the topic's number of
    /// read queues by shard number, so that queues added later can be recognized. Written from
    /// `FeatureLevel.OWNERSHIP` on, until `StartStored` replaces it.
    record GroupStarted(String group, String topic, List<Integer> queueCounts) implements StateChange {
        public GroupStarted {
            queueCounts = List.copyOf(queueCounts);
        }
    }

    /// Sets where the group starts in the topic, on all shards. Only the first shard logs it. Requires
    /// `FeatureLevel.STARTS`.
    record StartStored(String group, String topic, GroupStart start) implements StateChange {}

    /// Records the offset of a queue's first message since its topic was created, if that is not 0. Requires
    /// `FeatureLevel.STARTS`.
    record QueueBegan(QueueKey queue, long firstOffset) implements StateChange {}

    /// Records that the group is no longer owed the topic. Its offsets remain. Requires `FeatureLevel.OWED_TOPICS`.
    record TopicLeft(String group, String topic, Departure departure) implements StateChange {}

    /// Reverts `TopicLeft`. Requires `FeatureLevel.OWED_TOPICS`.
    record TopicResumed(String group, String topic) implements StateChange {}

    /// Deletes all that the group has in the topic: its start, offsets, resets, locks and unacknowledged messages.
    /// Requires `FeatureLevel.OWED_TOPICS`.
    record TopicRemoved(String group, String topic) implements StateChange {}

    /// Replaces the range that the group's filter has passed in the queue. Requires `FeatureLevel.OWED_TOPICS`.
    record FilterPassed(String group, QueueKey queue, FilteredRange range) implements StateChange {}

    /// Records a pop: the messages handed to consumers, and the offsets at which the next pops start.
    record Popped(List<GroupOffset> next, List<GroupDelivery> deliveries) implements StateChange {
        public Popped {
            next = List.copyOf(next);
            deliveries = List.copyOf(deliveries);
        }
    }

    /// Changes the invisible time of popped messages.
    record InvisibleUntil(List<GroupDelivery> deliveries) implements StateChange {
        public InvisibleUntil {
            deliveries = List.copyOf(deliveries);
        }
    }

    /// Ends the deliveries of popped messages that were acknowledged or abandoned.
    record Acknowledged(List<GroupOffset> messages) implements StateChange {
        public Acknowledged {
            messages = List.copyOf(messages);
        }
    }

    /// Sets a key-value entry of the name server (RocketMQ: `PUT_KV_CONFIG`).
    record KeyValuePut(String namespace, String key, String value) implements StateChange {}

    record KeyValueDeleted(String namespace, String key) implements StateChange {}

    /// Locks the group's queues for ordered consumption, or replaces their locks. Anything but the owner requires
    /// `FeatureLevel.LOCK_AGES`.
    record QueuesLocked(String group, QueueLock lock, List<QueueKey> queues) implements StateChange {
        public QueuesLocked {
            queues = List.copyOf(queues);
        }

        public QueuesLocked(String group, String client, List<QueueKey> queues) {
            this(group, new QueueLock(client, false, null), queues);
        }
    }

    /// Sets the lock clock, and the time from which the ages of locks count; see `LockTable`. Requires
    /// `FeatureLevel.LOCK_AGES`.
    record LockClockSet(long clockMillis, long countedFromMillis) implements StateChange {}

    /// Releases the group's locks on these queues.
    record QueuesUnlocked(String group, List<QueueKey> queues) implements StateChange {
        public QueuesUnlocked {
            queues = List.copyOf(queues);
        }
    }

    /// Creates or replaces a user.
    record UserPut(User user) implements StateChange {}

    /// Records when users last signed with their new and previous secrets during a rotation.
    record SecretsUsed(List<SecretUse> uses) implements StateChange {
        public SecretsUsed {
            uses = List.copyOf(uses);
        }
    }

    /// Deletes a user, with its policies and role assignments.
    record UserDeleted(String name) implements StateChange {}

    /// Replaces all policies of a user or role.
    record AclPut(Acl acl) implements StateChange {}

    /// Replaces all roles of a user.
    record RolesGiven(RolesOfUser roles) implements StateChange {}

    /// Raises the cluster's `FeatureLevel`. A node that does not support the level stops at this record.
    record LevelRaised(int level) implements StateChange {}

    /// Sets the nodes and voters of the cluster with this id (`raft` mode). A cluster restored from a backup has
    /// another id, and so ignores the list.
    record NodesListed(String clusterId, NodeList list) implements StateChange {}

    /// Removes and then sets values in one `SettingScope`. `version` is the settings table's new version.
    record SettingsChanged(long version, String scope, SortedMap<String, String> set, List<String> removed)
            implements StateChange {
        public SettingsChanged {
            set = Collections.unmodifiableSortedMap(set);
            removed = List.copyOf(removed);
        }
    }

    /// Records that a file of long-retention messages was uploaded to object storage. It replaces any archived
    /// files whose log range it contains.
    record FileArchived(ArchivedFile file) implements StateChange {}

    /// Drops the archived files that end at these positions.
    record FilesDropped(List<Long> ends) implements StateChange {
        public FilesDropped {
            ends = List.copyOf(ends);
        }
    }

    /// Marks archive objects for deletion once the grace period since `millis` has passed, unless an archived file
    /// refers to them by then.
    record ObjectsReleased(long millis, List<String> objects) implements StateChange {
        public ObjectsReleased {
            objects = List.copyOf(objects);
        }
    }

    /// Removes archive objects from the list of pending deletions, because they have been deleted or belong to
    /// another cluster.
    record ObjectsForgotten(List<String> objects) implements StateChange {
        public ObjectsForgotten {
            objects = List.copyOf(objects);
        }
    }

    /// Records that messages were dropped without being consumed. `drops` holds the counts to add, and `cause` the
    /// change, if any, that drops the messages and is applied with this one. `watermarks` holds the queue offsets
    /// below which messages must not be counted again. Requires `FeatureLevel.ACCOUNTS`.
    record Dropped(Optional<StateChange> cause, List<Drop> drops, List<GroupOffset> watermarks) implements StateChange {
        public Dropped {
            drops = List.copyOf(drops);
            watermarks = List.copyOf(watermarks);
        }
    }

    /// Removes the counts of dropped messages that have not grown since `untilMillis`. Requires
    /// `FeatureLevel.ACCOUNTS`.
    record DropsForgotten(long untilMillis) implements StateChange {}

    /// A group's offset in a queue; usually the offset of the next message to consume.
    record GroupOffset(String group, QueueKey queue, long queueOffset) {}

    /// Delivery of a queue's messages to a group by a pop.
    record GroupDelivery(String group, QueueKey queue, Delivery delivery) {}
}
