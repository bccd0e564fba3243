// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.view;

import io.trijet.environment.NodeId;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationView;
import io.trijet.shard.account.QueueAccount;
import io.trijet.shard.account.ShardAccounts;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.UnacknowledgedMessages;
import io.trijet.storage.DamagedRange;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The immutable status of one node for operators, metrics and tests, combined from its shards.
///
/// `serving` is true once the log is recovered and, on the leader, its tail is scanned. `shutBecause` is the reason, if
/// any, why clients are rejected nevertheless. A `drained` node leads no shard, does not vote and counts toward no
/// quorum until it is restarted. `diskUsed` is the used fraction of the disk, 0 to 1. `counters` are the broker's own
/// totals since startup, by name.
public record NodeView(
        String cluster,
        String clusterId,
        NodeId self,
        boolean serving,
        Optional<String> shutBecause,
        boolean drained,
        long startedWallMillis,
        double diskUsed,
        List<ShardView> shards,
        Supplier<List<ClientView>> registered,
        Map<String, Long> counters) {
    /// The name prefix of the counters of rejected sends. The rest of a counter's name is the reason for the
    /// rejection.
    public static final String REJECTED_SENDS = "refusedSends.";

    public NodeView {
        shards = List.copyOf(shards);
    }

    /// Returns the clients registered at this node. The list is built on demand, on the caller's thread.
    public List<ClientView> clients() {
        return registered.get();
    }

    /// Returns the cluster's `FeatureLevel`, from the first shard's state.
    public int featureLevel() {
        return shards.isEmpty() ? FeatureLevel.FIRST : shards.getFirst().state().level();
    }

    /// Returns the cluster's topics, from the first shard's state.
    public List<TopicConfig> topics() {
        return shards.isEmpty() ? List.of() : shards.getFirst().topics();
    }

    /// Returns the cluster's subscription groups, from the first shard's state.
    public List<GroupConfig> subscriptionGroups() {
        return shards.isEmpty() ? List.of() : shards.getFirst().subscriptionGroups();
    }

    /// The status of one shard on this node. Only the first shard's state has topics and subscription groups.
    ///
    /// `indexedEnd` is the log position that the consume queues have reached. A follower's state reflects the same
    /// position, and the leader's state the end of the log.
    ///
    /// `damage` lists the corrupt ranges in the log and in the files of long-retention messages, and `scrubPasses`
    /// counts the complete checks of both since startup. `rejections` lists the kinds of requests that currently
    /// fail. `messageBytes` supplies each topic's average message size, which is sampled only on demand.
    ///
    /// `state` and `ranges` return the shard's own objects, not copies; lists are built on the caller's thread.
    public record ShardView(
            String name,
            ReplicationView replication,
            long indexedEnd,
            ShardAccounts accounts,
            List<DamagedRange> damage,
            long scrubPasses,
            List<Rejection> rejections,
            Supplier<Map<String, Integer>> messageBytes) {
        public ShardView {
            damage = List.copyOf(damage);
            rejections = List.copyOf(rejections);
        }

        public BrokerState state() {
            return accounts.state();
        }

        public SortedMap<QueueKey, QueueRange> ranges() {
            return accounts.ranges();
        }

        public List<TopicConfig> topics() {
            return List.copyOf(state().catalog().topics());
        }

        public List<GroupConfig> subscriptionGroups() {
            return List.copyOf(state().catalog().groups());
        }

        /// Returns the offset range of each queue in the consume queue index, ordered by topic and queue id.
        public List<QueueView> queues() {
            var list = new ArrayList<QueueView>(ranges().size());
            ranges().forEach((queue, range) -> list.add(new QueueView(queue, range.minOffset(), range.maxOffset())));
            return list;
        }

        /// Reports the number of unconsumed messages for each consumer offset in a topic that its group is owed.
        public void forEachLag(Consumer<Lag> visitor) {
            for (var group : state().groupsWithOffsets()) forEachLag(group, visitor);
        }

        /// Reports the number of unconsumed messages like `forEachLag`, for one consumer group.
        public void forEachLag(String group, Consumer<Lag> visitor) {
            state().offsetsOf(group).forEach((queue, next) -> {
                if (!accounts.standing(group, queue.topic()).hasLag()) return;
                var range = ranges().get(queue);
                long waiting = range == null
                        ? 0
                        : QueueAccount.of(state(), group, queue, range).lag();
                var popped = new UnacknowledgedMessages(state(), group, queue);
                long inFlight = popped.messageCount();
                long oldest = popped.oldestOffset(state().owedFrom(group, queue, next));
                visitor.accept(new Lag(group, queue, oldest, waiting + inFlight, inFlight));
            });
        }
    }

    /// A consumer group's lag in one queue: the number of unconsumed `messages`, the offset of the oldest, and how
    /// many are popped but not acknowledged (`inFlight`).
    public record Lag(String group, QueueKey queue, long oldestOffset, long messages, long inFlight) {}

    /// A queue's committed range: the offset of its oldest retained message, and of its next message.
    public record QueueView(QueueKey queue, long minOffset, long maxOffset) {}

    /// A registered client, with its producer and consumer groups.
    public record ClientView(
            String clientId,
            String address,
            String language,
            int version,
            List<String> producerGroups,
            List<String> consumerGroups,
            long lastHeardMillisAgo) {}

    /// Collects the status that a shard's features report.
    public static final class Builder {
        private Supplier<List<ClientView>> clients = List::of;
        private final Map<String, Long> counters = new TreeMap<>();

        /// Sets the supplier of registered clients. It may be called later from any thread, but must return the
        /// state as of this call.
        public Builder clients(Supplier<List<ClientView>> registered) {
            clients = registered;
            return this;
        }

        public Builder counter(String name, long value) {
            counters.merge(name, value, Long::sum);
            return this;
        }

        public Supplier<List<ClientView>> clients() {
            return clients;
        }

        public Map<String, Long> counters() {
            return counters;
        }
    }
}
