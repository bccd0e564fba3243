// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

import io.trijet.harness.bench.Progress;
import io.trijet.harness.bug.BugResult.Side;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.compare.CrashPass;
import io.trijet.harness.compare.CrashScene;
import io.trijet.harness.compare.DiskLoss;
import io.trijet.harness.compare.SplitBrain;
import io.trijet.harness.trial.ClusterWatchdog;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BiConsumer;

/// Demonstrates one bug: triggers it, then injects the same failure into a configuration that tolerates it.
///
/// `listener` receives the progress: `naive` or `fixed`, and the current step.
record BugShow(Bug bug, Path parentDirectory, BiConsumer<String, String> listener) {
    private static final String HUNG = "trijet-hang";
    private static final int MESSAGES = 2_000;
    private static final int BODY_BYTES = 1_024;
    private static final Duration HANDS_OFF = Duration.ofSeconds(5);
    private static final ClusterShape ELECTED = ClusterShape.of(ClusterMode.RAFT, Flush.SYNC);

    BugResult run() throws Failure, InterruptedException {
        listener.accept("naive", bug.lesson().naive());
        var naive = side(false);
        listener.accept("fixed", bug.lesson().fixed());
        return BugResult.of(bug, naive, side(true));
    }

    private Side side(boolean isFixed) throws Failure, InterruptedException {
        var name = isFixed ? bug.lesson().fixed() : bug.lesson().naive();
        var setup = Trial.Setup.relayed(shape(isFixed), parentDirectory, "trijet-bug-");
        return Trial.run(setup, _ -> {}, trial -> switch (bug) {
            case SINGLE_POINT_OF_FAILURE -> killed(trial, name, true);
            case LOST_BEFORE_THE_FLUSH -> new PowerCut(trial, MESSAGES).run(name, pace(8, Duration.ofMillis(2)));
            case NO_FAILURE_DETECTION -> hung(trial, name, isFixed);
            case NO_AUTOMATIC_SWITCH -> killed(trial, name, false);
            case SPLIT_BRAIN -> split(trial, name);
        });
    }

    private ClusterShape shape(boolean isFixed) {
        return switch (bug) {
            case SINGLE_POINT_OF_FAILURE -> isFixed ? ELECTED : of(ClusterMode.SINGLE);
            case LOST_BEFORE_THE_FLUSH -> ClusterShape.of(ClusterMode.SINGLE, isFixed ? Flush.SYNC : Flush.ASYNC);
            case NO_FAILURE_DETECTION, NO_AUTOMATIC_SWITCH -> isFixed ? ELECTED : of(ClusterMode.SYNC);
            case SPLIT_BRAIN -> isFixed ? ELECTED : of(ClusterMode.ASYNC);
        };
    }

    private static ClusterShape of(ClusterMode mode) {
        return ClusterShape.of(mode, Flush.SYNC);
    }

    private static SendingApplication.Pace pace(int threads, Duration pause) {
        return new SendingApplication.Pace(threads, pause, BODY_BYTES, OptionalInt.of(1_000));
    }

    private static CrashPass.Options crash() {
        return new CrashPass.Options(MESSAGES, pace(8, Duration.ofMillis(2)), HANDS_OFF);
    }

    private Side killed(Trial trial, String name, boolean withItsDisk)
            throws Failure, IOException, InterruptedException {
        var outcome = new CrashPass(new CrashScene.OwnScene(trial), crash()).run(Progress.NONE);
        var crash = outcome.result();
        long failed = crash.failed() + crash.unknown();
        long outage = outageMillis(crash);
        if (!withItsDisk)
            return new Side(name, crash.acknowledged(), crash.proof().lost(), failed, outage, remark(crash));
        listener.accept("disk", "erasing its disk");
        var disk = new DiskLoss(trial).run(outcome.acknowledged());
        var remark = remark(crash) + "; then it lost its disk";
        return new Side(name, disk.acknowledged(), disk.lost(), failed, outage, remark);
    }

    private static long outageMillis(CrashPass.Result crash) {
        if (crash.automatic()) return Objects.requireNonNull(crash.switchMillis());
        var helped = crash.operatorMillis();
        return crash.handsOffMillis() + (helped == null ? 0 : helped);
    }

    private static String remark(CrashPass.Result crash) {
        if (crash.automatic()) return "failed over automatically";
        return "nothing happened for " + crash.handsOffMillis() / 1_000 + " s, then an operator " + crash.operatorDid();
    }

    /// Pauses the leader's process for ten seconds under load, and measures the outage. The load first runs
    /// undisturbed for a few seconds, so that the watchdog is active by then.
    private static Side hung(Trial trial, String name, boolean isWatched)
            throws Failure, IOException, InterruptedException {
        trial.createTopic(HUNG, 4);
        try (var _ = ClusterWatchdog.start(trial.cluster(), isWatched);
                var traffic = trial.send(HUNG, pace(4, Duration.ofMillis(5)))) {
            trial.play("hold 4");
            long failedBefore = traffic.failedCount();
            trial.play("pause leader");
            var fault = trial.last();
            var hung = trial.cluster().process(fault.node());
            trial.play("hold 10");
            long outage = traffic.gapMillis(fault.atNanos(), System.nanoTime());
            long failed = traffic.failedCount() - failedBefore;
            var remark = hung.isAlive() ? "it resumed after 10 s" : "the watchdog killed it, and it was restarted";
            trial.play("heal");
            traffic.stop();
            var sent = traffic.acknowledged();
            return new Side(name, sent.size(), trial.verify(HUNG, sent).lost(), failed, outage, remark);
        }
    }

    private static Side split(Trial trial, String name) throws Failure, IOException, InterruptedException {
        var split = new SplitBrain(trial).run();
        var remark = (split.twoWriters() ? "two writers" : "one writer") + ": the old side acknowledged "
                + split.oldSide() + ", the new side " + split.newSide();
        return new Side(name, split.oldSide() + split.newSide(), split.lost(), 0, null, remark);
    }
}
