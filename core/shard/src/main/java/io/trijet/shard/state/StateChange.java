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
    /// Topics are created or replaced, all of them or none.
    record TopicsPut(List<TopicConfig> topics) implements StateChange {
        public TopicsPut {
            topics = List.copyOf(topics);
        }
    }

    /// Topics end, with the consumer offsets, resets and locks of their queues. What they held stays in the log.
    record TopicsDeleted(List<String> topics) implements StateChange {
        public TopicsDeleted {
            topics = List.copyOf(topics);
        }
    }

    /// Subscription groups are created or replaced.
    record GroupsPut(List<GroupConfig> groups) implements StateChange {
        public GroupsPut {
            groups = List.copyOf(groups);
        }
    }

    /// A subscription group ends; with `cleanOffsets` its offsets too.
    record GroupDeleted(String group, boolean cleanOffsets) implements StateChange {}

    /// Consumer offsets moved. Many clients' commits are gathered into one record.
    record OffsetsCommitted(List<GroupOffset> offsets) implements StateChange {
        public OffsetsCommitted {
            offsets = List.copyOf(offsets);
        }
    }

    /// An operator moved these offsets: each is the group's offset now, and commits are ignored until
    /// `ResetTaken` or a pop of its queue.
    record OffsetsReset(List<GroupOffset> offsets) implements StateChange {
        public OffsetsReset {
            offsets = List.copyOf(offsets);
        }
    }

    /// A consumer has followed the reset of this queue.
    record ResetTaken(String group, QueueKey queue) implements StateChange {}

    /// The group starts to consume the topic on this shard, at a time when the topic has `queueCounts` read queues on
    /// the cluster's shards, by shard number. Every other queue was added later. From `FeatureLevel.OWNERSHIP` on.
    record GroupStarted(String group, String topic, List<Integer> queueCounts) implements StateChange {
        public GroupStarted {
            queueCounts = List.copyOf(queueCounts);
        }
    }

    /// A pop: these messages were given to consumers, and the groups go on at these offsets.
    record Popped(List<GroupOffset> next, List<GroupDelivery> deliveries) implements StateChange {
        public Popped {
            next = List.copyOf(next);
            deliveries = List.copyOf(deliveries);
        }
    }

    /// Messages that are invisible already stay so until another time.
    record InvisibleUntil(List<GroupDelivery> deliveries) implements StateChange {
        public InvisibleUntil {
            deliveries = List.copyOf(deliveries);
        }
    }

    /// Popped messages are done with: acknowledged, or given up.
    record Acknowledged(List<GroupOffset> messages) implements StateChange {
        public Acknowledged {
            messages = List.copyOf(messages);
        }
    }

    /// A name server's key value is set (RocketMQ: `PUT_KV_CONFIG`).
    record KeyValuePut(String namespace, String key, String value) implements StateChange {}

    record KeyValueDeleted(String namespace, String key) implements StateChange {}

    /// `client` owns these queues of the group for ordered consumption.
    record QueuesLocked(String group, String client, List<QueueKey> queues) implements StateChange {
        public QueuesLocked {
            queues = List.copyOf(queues);
        }
    }

    /// Nobody owns these queues any more.
    record QueuesUnlocked(String group, List<QueueKey> queues) implements StateChange {
        public QueuesUnlocked {
            queues = List.copyOf(queues);
        }
    }

    /// A user is created or replaced.
    record UserPut(User user) implements StateChange {}

    /// Users signed with secrets that are rotated.
    record SecretsUsed(List<SecretUse> uses) implements StateChange {
        public SecretsUsed {
            uses = List.copyOf(uses);
        }
    }

    /// A user ends, with its policies.
    record UserDeleted(String name) implements StateChange {}

    /// These are all policies of the user, or of the role, from now on.
    record AclPut(Acl acl) implements StateChange {}

    /// These are all roles of the user from now on.
    record RolesGiven(RolesOfUser roles) implements StateChange {}

    /// The cluster has come to this feature level (`FeatureLevel`). Nodes that do not know it stop here.
    record LevelRaised(int level) implements StateChange {}

    /// The cluster with this id has these nodes, and these of them are to vote in every shard (`raft`). A cluster
    /// that was restored from its backup has another id.
    record NodesListed(String clusterId, NodeList list) implements StateChange {}

    /// Settings of a scope (`SettingScope`) are removed, then set. `version` is that of the table from now on.
    record SettingsChanged(long version, String scope, SortedMap<String, String> set, List<String> removed)
            implements StateChange {
        public SettingsChanged {
            set = Collections.unmodifiableSortedMap(set);
            removed = List.copyOf(removed);
        }
    }

    /// The archive has this file of kept messages. It makes those unnecessary that it covers.
    record FileArchived(ArchivedFile file) implements StateChange {}

    /// The archive need not have the files any more that end at these positions.
    record FilesDropped(List<Long> ends) implements StateChange {
        public FilesDropped {
            ends = List.copyOf(ends);
        }
    }

    /// These objects of the archive may be deleted once the grace period has passed since `millis`, unless a file is
    /// in them then.
    record ObjectsReleased(long millis, List<String> objects) implements StateChange {
        public ObjectsReleased {
            objects = List.copyOf(objects);
        }
    }

    /// These released objects were deleted, or are another cluster's.
    record ObjectsForgotten(List<String> objects) implements StateChange {
        public ObjectsForgotten {
            objects = List.copyOf(objects);
        }
    }

    /// `cause`, if there is one, is applied; `drops` are added to the totals, and `watermarks` are set (`DropTable`).
    /// From `FeatureLevel.ACCOUNTS` on.
    record Dropped(Optional<StateChange> cause, List<Drop> drops, List<GroupOffset> watermarks) implements StateChange {
        public Dropped {
            drops = List.copyOf(drops);
            watermarks = List.copyOf(watermarks);
        }
    }

    /// The totals of drops that have not grown after this time are removed. From `FeatureLevel.ACCOUNTS` on.
    record DropsForgotten(long untilMillis) implements StateChange {}

    /// A queue offset of a group: mostly how far it has consumed the queue, the offset it wants next.
    record GroupOffset(String group, QueueKey queue, long queueOffset) {}

    /// Delivery of a queue's messages to a group by a pop.
    record GroupDelivery(String group, QueueKey queue, Delivery delivery) {}
}
