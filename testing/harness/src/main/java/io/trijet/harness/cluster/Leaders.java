// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.NodeAccount;
import io.trijet.harness.rounds.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Queries the nodes of a cluster for the leaders of its shards.
public record Leaders(TemporaryCluster cluster) {
    private static final Duration POLL = Duration.ofMillis(50);

    /// Leader of a broker name, and its term.
    public record Leader(NodePlan node, long term) {}

    /// By broker name; of several nodes that claim one, the one with the highest term.
    public SortedMap<String, Leader> all() throws InterruptedException {
        var found = new TreeMap<String, Leader>();
        for (var node : cluster.plan().nodes())
            for (var group : cluster.replication(node).map(NodeAccount::groups).orElse(List.of()))
                if (group.leads())
                    found.merge(
                            group.group(),
                            new Leader(node, group.term()),
                            (one, two) -> one.term() > two.term() ? one : two);
        return found;
    }

    public Optional<Leader> of(String group) throws InterruptedException {
        return Optional.ofNullable(all().get(group));
    }

    /// Waits for a leader in a later term than `after`. Empty if there is none within that time.
    public Optional<Leader> await(String group, long after, Duration within) throws InterruptedException {
        return Polling.ask(within, POLL, () -> of(group).filter(leader -> leader.term() > after), Optional::isPresent);
    }

    /// The broker names that these nodes lead, with their terms.
    public SortedMap<String, Long> ledBy(List<NodePlan> nodes) throws InterruptedException {
        var led = new TreeMap<String, Long>();
        all().forEach((group, leader) -> {
            if (nodes.contains(leader.node())) led.put(group, leader.term());
        });
        return led;
    }

    /// Terms in which more than one node led, up to now.
    public List<String> contested() throws InterruptedException {
        all();
        return cluster.termLeaders().contested();
    }
}
