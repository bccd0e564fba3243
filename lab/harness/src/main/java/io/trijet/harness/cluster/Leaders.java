// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.rounds.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Queries the nodes of a cluster for the leaders of its shards.
public record Leaders(TemporaryCluster cluster) {
    private static final Duration POLL = Duration.ofMillis(50);

    /// The leader of a shard, and its term.
    public record Leader(NodePlan node, long term) {}

    /// Returns the leader of each shard. If several nodes claim to lead one, the highest term wins.
    public SortedMap<String, Leader> all() throws InterruptedException {
        var found = new TreeMap<String, Leader>();
        for (var node : cluster.plan().nodes())
            for (var shard :
                    cluster.replication(node).map(ReplicationReport::shards).orElse(List.of()))
                if (shard.leads())
                    found.merge(
                            shard.brokerName(),
                            new Leader(node, shard.term()),
                            (one, two) -> one.term() > two.term() ? one : two);
        return found;
    }

    public Optional<Leader> of(String brokerName) throws InterruptedException {
        return Optional.ofNullable(all().get(brokerName));
    }

    /// Waits for a leader with a term greater than `after`. Returns empty on timeout.
    public Optional<Leader> await(String brokerName, long after, Duration within) throws InterruptedException {
        return Polling.poll(
                within, POLL, () -> of(brokerName).filter(leader -> leader.term() > after), Optional::isPresent);
    }

    /// Returns the shards that the given nodes lead, with their terms.
    public SortedMap<String, Long> ledBy(List<NodePlan> nodes) throws InterruptedException {
        var led = new TreeMap<String, Long>();
        all().forEach((brokerName, leader) -> {
            if (nodes.contains(leader.node())) led.put(brokerName, leader.term());
        });
        return led;
    }

    /// Returns the terms observed so far that had more than one leader.
    public List<String> contested() throws InterruptedException {
        all();
        return cluster.termLeaders().contested();
    }
}
