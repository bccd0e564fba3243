// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides which replicas move to even out the nodes' disk usage. Pure.
///
/// In each step, a node gives a replica to a node with an emptier disk, and may take a smaller one in exchange. Rack
/// placement and even replica counts take precedence (`NodeList.exchanged`). After a step both disks are clearly
/// emptier than the fuller one was, so balancing terminates and no replica moves back and forth.
final class BalanceRule {
    /// The largest difference in used fraction at which two disks count as balanced.
    private static final double EVEN = 0.10;

    private static final double MIN_GAIN = 0.02;

    private final NodeList list;
    private final DiskUsage usage;
    private final SortedMap<NodeId, Double> shares = new TreeMap<>();

    /// A move or swap of replicas between two nodes. `before` and `after` are the used fraction of the fuller disk.
    private record Step(NodeId from, NodeId to, List<Integer> shards, double before, double after) {}

    /// Creates the rule. No replica is moved unless every voter has reported its disk usage: a silent node may have
    /// failed, and the free space may be needed to rebuild its replicas.
    BalanceRule(NodeList list, DiskUsage usage) {
        this.list = list;
        this.usage = usage;
        var voters = list.with(NodeList.Role.VOTER);
        if (list.placement().replicationFactor() > 0 && usage.reports().keySet().containsAll(voters))
            for (var node : voters) shares.put(node, usage.share(list, node));
    }

    boolean isUneven() {
        var all = shares.values().stream().mapToDouble(Double::doubleValue).summaryStatistics();
        return all.getMax() - all.getMin() > EVEN;
    }

    /// Returns the node list after the step that relieves the fullest disk most, or empty if no step helps.
    Optional<NodeList> next() {
        var steps = new ArrayList<Step>();
        for (var from : shares.keySet())
            for (var to : shares.keySet()) if (share(from) - share(to) > EVEN) steps.addAll(steps(from, to));
        return steps.stream()
                .filter(step -> step.before() - step.after() >= MIN_GAIN)
                .sorted(Comparator.comparingDouble(Step::before).reversed().thenComparingDouble(Step::after))
                .flatMap(step -> list.exchanged(step.from(), step.to(), step.shards()).stream())
                .filter(next -> usage.objection(list, next).isEmpty())
                .findFirst();
    }

    private List<Step> steps(NodeId from, NodeId to) {
        var steps = new ArrayList<Step>();
        for (int given : onlyAt(from, to)) {
            steps.add(step(from, to, List.of(given), usage.bytesOf(given)));
            for (int taken : onlyAt(to, from))
                steps.add(step(from, to, List.of(given, taken), usage.bytesOf(given) - usage.bytesOf(taken)));
        }
        return steps;
    }

    private int[] onlyAt(NodeId node, NodeId other) {
        return usage.shards()
                .filter(shard -> list.hasReplica(shard, node) && !list.hasReplica(shard, other))
                .toArray();
    }

    private Step step(NodeId from, NodeId to, List<Integer> shards, long movedBytes) {
        double after = Math.max(share(from) - part(movedBytes, from), share(to) + part(movedBytes, to));
        return new Step(from, to, shards, share(from), after);
    }

    private double share(NodeId node) {
        return Objects.requireNonNull(shares.get(node));
    }

    private double part(long bytes, NodeId node) {
        return (double) bytes
                / Objects.requireNonNull(usage.reports().get(node)).totalBytes();
    }
}
