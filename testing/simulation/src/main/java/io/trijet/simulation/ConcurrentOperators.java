// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.shard.state.Catalog;
import io.trijet.simulation.checker.EditHistory;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The workload of `Fault.OPERATORS`: two operators edit the same resources during the other faults, and every node's
/// committed catalog is recorded for the checks of `EditHistory`.
final class ConcurrentOperators {
    private static final List<NodeId> MACHINES = List.of(new NodeId("o0"), new NodeId("o1"));
    private static final long MAX_PAUSE_NANOS = 60 * RunPlan.MILLI;
    private static final long OBSERVE_NANOS = 20 * RunPlan.MILLI;
    private static final long FINISH_NANOS = 90 * RunPlan.SECOND;

    /// The number of unknown outcomes after which a resource is not edited until the faults end. Each can double
    /// the cost of the check.
    private static final int MAX_UNKNOWN = 6;

    private final SimulatedCluster cluster;
    private final World world;
    private final LivenessChecks demands;
    private final RandomGenerator chance;
    private final Map<EditedResource, EditHistory> histories = new EnumMap<>(EditedResource.class);
    private final List<EditingOperator> operators = new ArrayList<>();
    private final Map<NodeId, Catalog> lastObserved = new HashMap<>();
    private int editCount;
    private int runningCount;
    private boolean isHealed;

    ConcurrentOperators(SimulatedCluster cluster, LivenessChecks demands, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.demands = demands;
        world = cluster.world();
        chance = world.random("operators' edits");
        for (var resource : EditedResource.values())
            histories.put(resource, new EditHistory(resource.name(), violated));
    }

    /// Returns the operators' machines, whose links may be cut; none if the run has no operators.
    List<NodeId> machines() {
        return cluster.plan().faults().contains(Fault.OPERATORS) ? MACHINES : List.of();
    }

    /// Starts the edits, which continue for as long as the faults.
    void start() {
        for (var machine : machines())
            operators.add(new EditingOperator(new SimulatedClient(cluster, machine), operators.size()));
        if (operators.isEmpty()) return;
        world.observe(OBSERVE_NANOS, () -> cluster.members().forEach(this::observe));
        long endNanos = world.nanos() + cluster.plan().faultNanos();
        runningCount = operators.size();
        for (var operator : operators) editWhile(operator, () -> world.nanos() < endNanos);
    }

    /// Requires that each operator can apply an edit in the healed cluster.
    void finish() {
        demands.await("operators finish their edits", FINISH_NANOS, () -> runningCount == 0);
        isHealed = true;
        runningCount = operators.size();
        for (var operator : operators) {
            long before = operator.appliedCount();
            editWhile(operator, () -> operator.appliedCount() == before);
        }
        demands.await("edits are applied again after healing", FINISH_NANOS, () -> runningCount == 0);
    }

    private void editWhile(EditingOperator operator, BooleanSupplier continues) {
        Runnable next = () -> editWhile(operator, continues);
        world.after(chance.nextLong(MAX_PAUSE_NANOS), () -> {
            var list = draw();
            if (list.isEmpty() || !continues.getAsBoolean()) runningCount--;
            else operator.edit(list, next);
        });
    }

    /// Draws edits of up to three resources.
    private List<EditingOperator.Planned> draw() {
        var list = new ArrayList<EditingOperator.Planned>();
        histories.forEach((resource, history) -> {
            if (isHealed || history.unknownCount() < MAX_UNKNOWN)
                list.add(new EditingOperator.Planned(resource, resource.draw(chance, editCount), history));
        });
        editCount++;
        Collections.shuffle(list, chance);
        return list.stream().limit(chance.nextInt(1, 4)).toList();
    }

    /// Records a node's catalog if it has changed. A broker name that is being added gets its configs only later.
    private void observe(SimulatedMember member) {
        if (member.broker().isEmpty()) return;
        var catalog = member.broker().orElseThrow().catalog();
        var before = lastObserved.put(member.id(), catalog);
        if (before != null && before.hasVersionsOf(catalog)) return;
        histories.forEach(
                (resource, history) -> history.observe(resource.read(catalog, cluster.initialShards()), world.nanos()));
    }

    /// Checks the histories. Called when all replicas are equal.
    void check(Guarantee guarantee) {
        if (operators.isEmpty()) return;
        histories.forEach((resource, history) -> {
            for (var member : cluster.members())
                history.observeCurrent(
                        resource.read(member.broker().orElseThrow().catalog(), cluster.shards()), world.nanos());
            history.check(guarantee);
        });
    }
}
