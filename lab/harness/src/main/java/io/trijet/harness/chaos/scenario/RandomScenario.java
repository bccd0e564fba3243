// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.scenario;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.fault.FaultKind;
import io.trijet.harness.fault.FaultTarget;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.trial.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;

/// A random scenario: rounds of one or two concurrent faults, each round healed before the next.
///
/// A fault that destroys a node's replica runs alone, with the cluster settled before and after, because the modes
/// tolerate the loss of only one replica at a time. The same seed gives the same steps on every machine; steps that
/// this machine cannot run are skipped.
public final class RandomScenario {
    private static final int ROUNDS = 6;
    private static final int SHORTEST_MILLIS = 800;
    private static final int LONGEST_MILLIS = 9_000;
    private static final List<FaultKind> KINDS = Arrays.stream(FaultKind.values())
            .filter(kind -> !kind.affectsAllNodes()
                    && kind != FaultKind.DARK
                    && kind != FaultKind.LATE
                    && kind != FaultKind.LATE_FSYNC
                    && kind != FaultKind.FULL_DISK
                    && kind != FaultKind.FREEZE_DISK
                    && kind != FaultKind.CLOCK_AHEAD
                    && kind != FaultKind.CLOCK_BACK)
            .toList();

    private static final List<FaultTarget> TARGETS =
            List.of(FaultTarget.LEADER, FaultTarget.FOLLOWER, FaultTarget.OTHER_FOLLOWER, FaultTarget.ALL);

    private RandomScenario() {}

    /// Generates a random scenario. `name` should include the seed, so that the scenario can be reproduced.
    public static Scenario draw(String name, RandomGenerator random) {
        var steps = new ArrayList<Step>();
        for (int i = 0; i < ROUNDS; i++) {
            var kind = KINDS.get(random.nextInt(KINDS.size()));
            var target = target(kind, random);
            boolean isPromoted = random.nextBoolean();
            boolean isDouble = random.nextInt(3) == 0;
            var second = KINDS.get(random.nextInt(KINDS.size()));
            var secondTarget = target(second, random);
            var hold = hold(random);
            var secondHold = hold(random);
            var rest = hold(random);
            boolean createsTopic = random.nextBoolean();
            if (!isPossible(kind)) continue;
            if (createsTopic) steps.add(new Step.CreateTopic());
            steps.add(new Step.Inject(kind, target));
            if (isPromoted && target == FaultTarget.LEADER) steps.add(new Step.Promote());
            steps.add(new Step.Hold(hold));
            if (isDouble
                    && !kind.destroysReplica()
                    && !second.destroysReplica()
                    && mayJoin(kind, second)
                    && isPossible(second)) {
                steps.add(new Step.Inject(second, secondTarget));
                steps.add(new Step.Hold(secondHold));
            }
            steps.add(new Step.Heal());
            // Some rounds begin while the cluster is still catching up.
            if (i % 2 == 1 || kind.destroysReplica()) steps.add(new Step.Settle());
            steps.add(new Step.Hold(rest));
        }
        return new Scenario(
                name,
                "the guarantees hold",
                EnumSet.of(ClusterMode.RAFT, ClusterMode.SYNC, ClusterMode.ASYNC),
                withSettleSteps(steps),
                true);
    }

    /// Inserts a `Settle` step before each fault that destroys a replica, so that all replicas are in sync first.
    private static List<Step> withSettleSteps(List<Step> steps) {
        var all = new ArrayList<Step>();
        for (var step : steps) {
            if (step instanceof Step.Inject inject && inject.kind().destroysReplica()) all.add(new Step.Settle());
            all.add(step);
        }
        return all;
    }

    private static boolean isPossible(FaultKind kind) {
        return kind.need().stream().allMatch(Prerequisite::isMet);
    }

    /// Returns whether two faults may be active together. One must be a network fault and the other a node fault,
    /// so that no node gets two node faults at once.
    private static boolean mayJoin(FaultKind first, FaultKind second) {
        return first.isNetworkFault() != second.isNetworkFault();
    }

    private static FaultTarget target(FaultKind kind, RandomGenerator random) {
        var drawn = TARGETS.get(random.nextInt(TARGETS.size()));
        boolean mayBeAll = kind == FaultKind.KILL || kind == FaultKind.PAUSE;
        return drawn == FaultTarget.ALL && !mayBeAll ? FaultTarget.LEADER : drawn;
    }

    private static Duration hold(RandomGenerator random) {
        return Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS));
    }
}
