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
    /// The key-value namespace that holds each FIFO topic's original queue set (its queues before an operator first
    /// changed them). Clients do not change it.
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

    /// Returns whether the shard is still being added. Also checks the state, because a node may learn of a new
    /// shard before it applies the record that keeps FIFO topics off that shard.
    private boolean isBeingAdded(String broker) {
        int number = config.shardNumber(broker);
        if (config.added().of(number).isEmpty()) return false;
        return config.added().isComing(number)
                || state.nodes(config.clusterId()).added().stream()
                        .noneMatch(shard -> shard.name().equals(broker) && shard.stage() != Stage.COMING);
    }

    /// Returns whether the shard is closed to FIFO producers. Other producers wait a minute before they use a new
    /// shard. Once the feature level supports recorded queue sets, FIFO producers do not wait, because the end of
    /// the wait would remap message keys to other queues.
    private boolean isClosed(String broker) {
        return state.keyValues(BrokerState.CLOSED_BROKERS).containsKey(broker)
                || (!isSupported()
                        && config.nodes().list().shards(Stage.READABLE).contains(broker));
    }

    private boolean isSupported() {
        return state.level() >= FeatureLevel.OWNERSHIP;
    }

    /// Returns the topic's queues as recorded before an operator first changed them or, if there is no such record,
    /// the queues that would be recorded now. Returns empty if the topic's keys are mapped to queues by plain
    /// modulo.
    public Optional<QueueSet> original(String topic) {
        return recorded(topic).or(() -> isFifo(topic) ? toRecord(topic) : Optional.empty());
    }

    private Optional<QueueSet> recorded(String topic) {
        if (!isSupported()) return Optional.empty();
        return Optional.ofNullable(state.keyValues(NAMESPACE).get(topic)).flatMap(QueueSet::parse);
    }

    /// Returns the queues to record as the basis for mapping the topic's message keys to queues. A topic without
    /// any writable queue counts as paused, so its keys keep their previous mapping.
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

    /// Returns the changes, preceded by changes that save the affected FIFO topics' original queue sets, and
    /// followed by changes that remove the saved sets of deleted topics. Every prefix of the result is consistent,
    /// so the leader may fail at any point.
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
