// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.topic;

import io.trijet.cluster.config.AddedShard.Stage;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Permission;
import io.trijet.protocol.QueueSet;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// The queue sets of FIFO topics in one state of the first shard. Pure.
///
/// A set depends on the replicated state alone, never on time or on which nodes are alive, so only an operator's
/// request changes it. Before the first such change the set is recorded as the topic's *original* one, which
/// `KeyPlacement` needs to leave the other keys where they are. Nothing is recorded below `FeatureLevel.OWNERSHIP`:
/// nodes of earlier versions would place keys differently.
public record FifoQueues(NodeConfig config, BrokerState state) {
    /// The key-value namespace that records, for each FIFO topic, the queues that it had before an operator first
    /// changed them. Clients cannot write to it.
    public static final String NAMESPACE = "TRIJET_ORIGINAL_QUEUES";

    /// Returns whether the topic is a FIFO topic on any shard.
    public boolean isFifo(String topic) {
        return TopicConfig.isAnyFifo(
                state.catalog().topicOnEach(config.shards(), topic).values());
    }

    /// Returns the topic's queues as advertised in routes, ordered by shard number.
    public List<QueueCounts> queues(String topic) {
        var queues = new ArrayList<QueueCounts>();
        var onEach = state.catalog().topicOnEach(config.shards(), topic);
        for (var broker : config.shards()) {
            var own = onEach.get(broker);
            if (own == null || isBeingAdded(broker)) continue;
            var counts = QueueCounts.of(broker, own);
            queues.add(isClosed(broker) ? counts.without(Permission.WRITE) : counts);
        }
        return queues;
    }

    /// Returns whether the shard is still being added, according to either this node's config or the replicated
    /// state. The config alone is not enough: it may show the shard as ready before this node has applied the
    /// record that excludes FIFO topics from it.
    private boolean isBeingAdded(String broker) {
        int number = config.shardNumber(broker);
        if (config.added().of(number).isEmpty()) return false;
        return config.added().isComing(number)
                || state.nodes(config.clusterId()).added().stream()
                        .noneMatch(shard -> shard.name().equals(broker) && shard.stage() != Stage.COMING);
    }

    /// Returns whether FIFO producers must not send to the shard, normally because an operator has closed it.
    ///
    /// A new shard is also read-only for its first minute. From `FeatureLevel.OWNERSHIP` on, FIFO topics are exempt
    /// from that wait: their writable queues would change when it ends, which would move message keys to other
    /// queues.
    private boolean isClosed(String broker) {
        return state.keyValues(BrokerState.CLOSED_BROKERS).containsKey(broker)
                || (!isSupported()
                        && config.nodes().list().shards(Stage.READABLE).contains(broker));
    }

    private boolean isSupported() {
        return state.level() >= FeatureLevel.OWNERSHIP;
    }

    /// Returns the queues that a FIFO topic had before an operator first changed them, or its current queues if
    /// they never changed. `KeyPlacement` needs them to keep most message keys on the same queue after a change.
    /// Returns empty if keys are simply hashed modulo the current number of queues.
    public Optional<QueueSet> original(String topic) {
        return recorded(topic).or(() -> isFifo(topic) ? toRecord(topic) : Optional.empty());
    }

    private Optional<QueueSet> recorded(String topic) {
        if (!isSupported()) return Optional.empty();
        return Optional.ofNullable(state.keyValues(NAMESPACE).get(topic)).flatMap(QueueSet::parse);
    }

    /// Returns the topic's writable queues, to be saved before they change so that message keys can stay on their
    /// queues. If none is writable, the topic is assumed to be only paused, and its write permission is ignored.
    private Optional<QueueSet> toRecord(String topic) {
        if (!isSupported()) return Optional.empty();
        var queues = queues(topic);
        var writable = QueueSet.of(queues);
        if (!writable.isEmpty()) return Optional.of(writable);
        var paused = queues.stream()
                .filter(counts -> !isClosed(counts.brokerName()) && counts.writeQueues() > 0)
                .map(counts -> new QueueSet.Range(counts.brokerName(), counts.writeQueues()))
                .toList();
        return paused.isEmpty() ? Optional.empty() : Optional.of(new QueueSet(paused));
    }

    /// Adds the bookkeeping for FIFO topics to a list of changes. Before a topic's queues first change, they are
    /// saved; after a topic is deleted, its saved queues are removed. In this order, the state stays consistent
    /// even if the leader fails partway through the list.
    public List<StateChange> guarded(List<StateChange> changes) {
        var next = state;
        for (var change : changes) next = next.after(change);
        var after = new FifoQueues(config, next);
        var all = new ArrayList<>(changes);
        var originals = new ArrayList<StateChange>();
        for (var topic : affected(changes)) {
            if (next.catalog().whole().topic(topic) != null)
                record(topic, after).ifPresent(originals::add);
            else if (state.keyValues(NAMESPACE).containsKey(topic))
                all.add(new StateChange.KeyValueDeleted(NAMESPACE, topic));
        }
        all.addAll(0, originals);
        return all;
    }

    private Optional<StateChange> record(String topic, FifoQueues after) {
        boolean isNeeded = (isFifo(topic) || after.isFifo(topic))
                && recorded(topic).isEmpty()
                && !QueueSet.of(queues(topic)).equals(QueueSet.of(after.queues(topic)));
        if (!isNeeded) return Optional.empty();
        return toRecord(topic).map(set -> new StateChange.KeyValuePut(NAMESPACE, topic, set.toString()));
    }

    /// Returns the topics that the changes affect. A change that closes or opens a shard affects all FIFO topics.
    private List<String> affected(List<StateChange> changes) {
        var topics = new TreeSet<String>();
        for (var change : changes) {
            if (change instanceof StateChange.TopicsPut(var put)) put.forEach(topic -> topics.add(topic.name()));
            else if (change instanceof StateChange.TopicsDeleted(var names)) topics.addAll(names);
            else for (var topic : state.catalog().whole().topics()) if (isFifo(topic.name())) topics.add(topic.name());
        }
        return List.copyOf(topics);
    }
}
