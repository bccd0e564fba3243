// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.Proof;
import io.trijet.harness.failover.LeaderWatch;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Stand-in for a person at the keyboard, for a cluster of our nodes that does not help itself. Where such a
/// cluster is crashed the operator promotes another node, and every replica is read.
public record Operator(TemporaryCluster cluster) implements CrashScene<NodePlan> {
    private static final Duration PROMOTES_WITHIN = Duration.ofSeconds(15);
    private static final Duration LED_WITHIN = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);

    @Override
    public String nameServers() {
        return cluster.plan().namesrvAddresses();
    }

    @Override
    public NodePlan leader() throws ClusterException, InterruptedException {
        var watch = new LeaderWatch(cluster);
        return Polling.ask(LED_WITHIN, POLL, () -> watch.leader(group()), Optional::isPresent)
                .orElseThrow(() -> new ClusterException(
                        "nobody leads " + group() + " after " + LED_WITHIN.toSeconds() + " s",
                        "the nodes' logs are in " + cluster.path()));
    }

    String group() {
        return cluster.plan().firstGroup();
    }

    boolean isElected() {
        return cluster.plan().mode().electsLeaders();
    }

    @Override
    public Set<String> groupsLedBy(NodePlan node) throws InterruptedException {
        return new LeaderWatch(cluster).ledBy(node);
    }

    @Override
    public List<String> addressesBeside(NodePlan node) {
        return others(node).stream().map(NodePlan::brokerAddress).toList();
    }

    private List<NodePlan> others(NodePlan node) {
        return cluster.plan().nodes().stream()
                .filter(other -> !other.equals(node))
                .toList();
    }

    @Override
    public void kill(NodePlan node) throws InterruptedException {
        cluster.process(node).kill();
    }

    @Override
    public Help help(NodePlan victim) throws ClusterException, InterruptedException {
        var promoted = promoteInPlaceOf(victim);
        if (promoted.isPresent()) return new Help("promoted " + promoted.get(), addressesBeside(victim));
        cluster.restart(victim);
        return new Help(STARTED + victim.name() + " again", List.of(victim.brokerAddress()));
    }

    /// Makes the one of the others lead that has the longest log, whatever that loses. Empty: nobody could be made
    /// to.
    public Optional<String> promoteInPlaceOf(NodePlan former) throws InterruptedException {
        return promoteBestOf(others(former));
    }

    /// The same of all.
    public Optional<String> promoteBest() throws InterruptedException {
        return promoteBestOf(cluster.plan().nodes());
    }

    private Optional<String> promoteBestOf(List<NodePlan> nodes) throws InterruptedException {
        var ends = new HashMap<NodePlan, Long>();
        for (var node : nodes) cluster.replication(node).ifPresent(account -> ends.put(node, end(account)));
        var best = ends.entrySet().stream().max(Comparator.comparingLong(entry -> entry.getValue()));
        if (best.isEmpty()) return Optional.empty();
        try {
            cluster.http().promote(best.get().getKey(), group(), true, PROMOTES_WITHIN);
            return Optional.of(best.get().getKey().name());
        } catch (IOException | NodeApiClient.Refused e) {
            return Optional.empty();
        }
    }

    private long end(NodeAccount account) {
        return account.group(group()).map(GroupAccount::end).orElse(0L);
    }

    @Override
    public void bringBack(NodePlan node) throws ClusterException, InterruptedException {
        cluster.bringBack(node);
    }

    @Override
    public Proof find(String topic, List<Acknowledged> acknowledged) throws IOException, InterruptedException {
        return Proof.of(cluster.plan(), cluster.http(), topic, acknowledged);
    }
}
