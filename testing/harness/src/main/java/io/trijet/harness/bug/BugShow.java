// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

import io.trijet.harness.bench.Progress;
import io.trijet.harness.bug.BugResult.Side;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan.Flush;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.compare.CrashPass;
import io.trijet.harness.compare.DiskLoss;
import io.trijet.harness.compare.Operator;
import io.trijet.harness.compare.RelayedCluster;
import io.trijet.harness.compare.SplitBrain;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BiConsumer;

/// Demonstration of one bug: lets it happen, and lets the same failure happen where it does no harm.
record BugShow(Bug bug, RelayedCluster stage, BiConsumer<String, String> listener) {
    private static final int MESSAGES = 2_000;
    private static final int BODY_BYTES = 1_024;
    private static final Duration HANDS_OFF = Duration.ofSeconds(5);
    private static final ClusterShape ELECTED = ClusterShape.of(ClusterMode.RAFT, Flush.SYNC);

    /// `listener` hears where the show is: `naive` or `fixed`, and what happens now.
    BugShow(Bug bug, Path below, BiConsumer<String, String> listener) {
        this(bug, new RelayedCluster(below, "trijet-bug-"), listener);
    }

    BugResult run() throws Failure, InterruptedException {
        listener.accept("naive", bug.lesson().naive());
        var naive = side(false);
        listener.accept("fixed", bug.lesson().fixed());
        return BugResult.of(bug, naive, side(true));
    }

    private Side side(boolean isFixed) throws Failure, InterruptedException {
        var name = isFixed ? bug.lesson().fixed() : bug.lesson().naive();
        return switch (bug) {
            case SINGLE_POINT_OF_FAILURE -> killed(name, isFixed ? ELECTED : of(ClusterMode.SINGLE), true);
            case LOST_BEFORE_THE_FLUSH -> powerCut(name, isFixed ? Flush.SYNC : Flush.ASYNC);
            case NO_FAILURE_DETECTION -> hung(name, isFixed ? ELECTED : of(ClusterMode.SYNC), isFixed);
            case NO_AUTOMATIC_SWITCH -> killed(name, isFixed ? ELECTED : of(ClusterMode.SYNC), false);
            case SPLIT_BRAIN -> split(name, isFixed ? ELECTED : of(ClusterMode.ASYNC));
        };
    }

    private static ClusterShape of(ClusterMode mode) {
        return ClusterShape.of(mode, Flush.SYNC);
    }

    private static SendingApplication.Pace pace(int threads, Duration pause) {
        return new SendingApplication.Pace(threads, pause, BODY_BYTES, OptionalInt.of(1_000));
    }

    private static CrashPass.Wish crash() {
        return new CrashPass.Wish(MESSAGES, pace(8, Duration.ofMillis(2)), HANDS_OFF);
    }

    private Side killed(String name, ClusterShape shape, boolean withItsDisk) throws Failure, InterruptedException {
        return stage.on(shape, (cluster, _) -> {
            var outcome = new CrashPass<>(new Operator(cluster), crash()).run(Progress.NONE);
            var crash = outcome.result();
            long failed = crash.failed() + crash.unknown();
            long outage = outageMillis(crash);
            if (!withItsDisk)
                return new Side(name, crash.acknowledged(), crash.proof().lost(), failed, outage, remark(crash));
            listener.accept("disk", "and now its disk");
            var disk = new DiskLoss(cluster).run(outcome.acknowledged());
            var remark = remark(crash) + "; then it lost its disk";
            return new Side(name, disk.acknowledged(), disk.lost(), failed, outage, remark);
        });
    }

    private static long outageMillis(CrashPass.Result crash) {
        if (crash.automatic()) return Objects.requireNonNull(crash.switchMillis());
        var helped = crash.operatorMillis();
        return crash.handsOffMillis() + (helped == null ? 0 : helped);
    }

    private static String remark(CrashPass.Result crash) {
        if (crash.automatic()) return "switched by itself";
        return "nothing happened for " + crash.handsOffMillis() / 1_000 + " s, then somebody " + crash.operatorDid();
    }

    private Side powerCut(String name, Flush flush) throws Failure, InterruptedException {
        var shape = ClusterShape.of(ClusterMode.SINGLE, flush);
        return stage.on(
                shape, (cluster, _) -> new PowerCut(cluster, MESSAGES, flush).run(name, pace(8, Duration.ofMillis(2))));
    }

    private Side hung(String name, ClusterShape shape, boolean isWatched) throws Failure, InterruptedException {
        return stage.on(shape, (cluster, _) -> new Hang(cluster, isWatched).run(name, pace(4, Duration.ofMillis(5))));
    }

    private Side split(String name, ClusterShape shape) throws Failure, InterruptedException {
        return stage.on(shape, (cluster, relays) -> {
            var split = new SplitBrain(cluster, relays).run();
            var remark = (split.twoWriters() ? "two writers" : "one writer") + ": the old side acknowledged "
                    + split.oldSide() + ", the new side " + split.newSide();
            return new Side(name, split.oldSide() + split.newSide(), split.lost(), 0, null, remark);
        });
    }
}
