// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.ChaosResult.FaultSpan;
import io.trijet.harness.chaos.TermWatch.StabilityCheck;
import io.trijet.harness.chaos.fault.ClusterUnderTest;
import io.trijet.harness.chaos.fault.Injection;
import io.trijet.harness.chaos.scenario.Step;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.failover.RestartableNodes;
import io.trijet.tools.cluster.RollingRestart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Carries out the steps of a scenario: breaks, heals and waits, and remembers what was broken when. One thread.
final class StepRunner {
    private final ClusterUnderTest stage;
    private final TopicWorkload newTopics;
    private final StabilityCheck stability;
    private final RunLog log;
    private final List<FaultRecord> injected = new ArrayList<>();
    private final List<FaultRecord> active = new ArrayList<>();
    private List<NodePlan> lastTargets = List.of();

    /// A fault that was done.
    private static final class FaultRecord {
        private final String what;
        private final long fromNanos;
        private final Injection injection;
        private long toNanos;
        private boolean hasBitten;

        private FaultRecord(String what, long fromNanos, Injection injection) {
            this.what = what;
            this.fromNanos = fromNanos;
            this.injection = injection;
        }
    }

    StepRunner(ClusterUnderTest stage, TopicWorkload newTopics, StabilityCheck stability, RunLog log) {
        this.stage = stage;
        this.newTopics = newTopics;
        this.stability = stability;
        this.log = log;
    }

    void take(Step step) throws ClusterException, IOException, InterruptedException {
        switch (step) {
            case Step.Inject inject -> inject(inject);
            case Step.Hold hold -> Thread.sleep(hold.time());
            case Step.Endure(var time) -> stability.judge(time, log).forEach(stage::blame);
            case Step.Found _ -> log.note(newTopics.found());
            case Step.Promote _ -> {
                if (!lastTargets.isEmpty()) stage.promoteAnother(lastTargets.getFirst());
            }
            case Step.Heal _ -> heal();
            case Step.Settle _ -> {
                stage.settle();
                log.note("in sync");
            }
            case Step.Roll _ -> roll();
            case Step.Repeat(var time, var steps) -> {
                long end = System.nanoTime() + time.toNanos();
                while (System.nanoTime() - end < 0) for (var repeated : steps) take(repeated);
            }
        }
    }

    private void inject(Step.Inject step) throws ClusterException, IOException, InterruptedException {
        lastTargets = stage.pick(step.target());
        if (step.kind().mayEndNode()) stage.allowToEnd(lastTargets);
        var names = String.join(", ", lastTargets.stream().map(NodePlan::name).toList());
        var what = step.kind() + " " + step.target() + " (" + names + ")";
        log.note(what);
        long fromNanos = System.nanoTime();
        var fault = new FaultRecord(what, fromNanos, Injection.inject(stage, step.kind(), lastTargets));
        injected.add(fault);
        active.add(fault);
    }

    /// All that is broken, the last first.
    void heal() throws ClusterException, IOException, InterruptedException {
        for (var fault : active.reversed()) {
            fault.hasBitten = fault.injection.hasBitten().holds();
            fault.injection.heal().run();
            fault.toNanos = System.nanoTime();
            log.note("healed: " + fault.what + (fault.hasBitten ? "" : ", which did not bite"));
        }
        active.clear();
    }

    private void roll() throws ClusterException, InterruptedException {
        log.note("rolling restart");
        new RollingRestart<>(new RestartableNodes(stage.cluster()), log::note).run();
    }

    /// When what was broken, and for how long nobody could send meanwhile.
    List<FaultSpan> spans(List<SentMessage> sent) {
        var spans = new ArrayList<FaultSpan>();
        for (int i = 0; i < injected.size(); i++) {
            var fault = injected.get(i);
            long until = i + 1 < injected.size() ? injected.get(i + 1).fromNanos : System.nanoTime();
            spans.add(new FaultSpan(
                    fault.what,
                    log.seconds(fault.fromNanos),
                    log.seconds(fault.toNanos),
                    fault.hasBitten,
                    OutageTimes.longestMillis(sent, fault.fromNanos, until)));
        }
        return spans;
    }
}
