// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.bench.BenchReport;
import io.trijet.harness.bench.Progress;
import io.trijet.harness.bench.SpeedPass;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.compare.CrashScene.PeerScene;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqPlan;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// One mode of one product from beginning to end: how fast it is on one cluster, and on another what mishaps do to what
/// it acknowledged. There our members talk through relays, which cost what a speed pass would show. Apache RocketMQ,
/// which it is where its jars are named, does not lose its disk and is not cut off.
public record ModeTrial(ClusterShape shape, Path below, Optional<Path> rocketMq, Wish wish) {
    private static final String PREFIX = "trijet-compare-";

    /// `isCrashed`: whether anything is broken at all. `handsOff`: how long nobody helps a cluster.
    /// `pollNameServerMillis`: between two route polls of the client that sends meanwhile; empty: its own 30 s.
    public record Wish(SpeedPass.Wish speed, boolean isCrashed, Duration handsOff, OptionalInt pollNameServerMillis) {
        CrashPass.Wish crash() {
            var pace = new SendingApplication.Pace(
                    speed.inFlight(), Duration.ZERO, speed.bodyBytes(), pollNameServerMillis);
            return new CrashPass.Wish(speed.messages(), pace, handsOff);
        }
    }

    /// Results of the injected failures. What was not tried is null.
    record Mishaps(
            CrashPass.@Nullable Result crash,
            DiskLoss.@Nullable Result diskLoss,
            SplitBrain.@Nullable Result splitBrain) {
        static final Mishaps NONE = new Mishaps(null, null, null);
    }

    Contender contender() {
        return rocketMq.isPresent() ? Contender.theirs(shape.mode()) : Contender.ours(shape.mode());
    }

    /// In words, for people who wait.
    String describe() {
        return rocketMq.isPresent()
                ? new RocketMqPlan(shape.mode(), shape.flush(), below, 0, false).describe()
                : shape.describe();
    }

    /// How fast it is on a cluster of its own to which nothing happens.
    BenchReport speed(Progress progress) throws Failure, InterruptedException {
        return SpeedPass.run(shape, below, rocketMq, wish.speed(), progress);
    }

    /// What mishaps do to what was acknowledged.
    Mishaps broken(Comparison.Listener listener) throws Failure, InterruptedException {
        if (!wish.isCrashed()) return Mishaps.NONE;
        return rocketMq.isPresent() ? brokenPeer(rocketMq.get(), listener) : brokenCluster(listener);
    }

    private Mishaps brokenCluster(Comparison.Listener listener) throws Failure, InterruptedException {
        var contender = contender();
        return Trial.run(Trial.Setup.relayed(shape, below, PREFIX), _ -> {}, trial -> {
            listener.step(contender, "crash", "the leader is killed midway, and every message looked for afterwards");
            var crash = new CrashPass(new CrashScene.OwnScene(trial), wish.crash()).run(listener.progress(contender));
            listener.step(contender, "disk", "the leader dies and its disk with it");
            var disk = new DiskLoss(trial).run(crash.acknowledged());
            listener.step(contender, "split-brain", "the leader is cut off, and both sides are written to");
            var split = new SplitBrain(trial).run();
            return new Mishaps(crash.result(), disk, split);
        });
    }

    private Mishaps brokenPeer(Path jars, Comparison.Listener listener) throws Failure, InterruptedException {
        listener.step(contender(), "crash", "the master is killed midway, and every message looked for afterwards");
        try (var running = RocketMqCluster.start(shape, below, jars)) {
            var crash = new CrashPass(new PeerScene(running), wish.crash()).run(listener.progress(contender()));
            return new Mishaps(crash.result(), null, null);
        } catch (IOException e) {
            throw Trial.unjudged(describe(), e);
        }
    }
}
