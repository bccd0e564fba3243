// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.harness.bench.BenchReport;
import io.trijet.harness.bench.Progress;
import io.trijet.harness.bench.SpeedPass;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.compare.CrashScene.PeerScene;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqMode;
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

/// Runs one mode of one product: measures performance on one cluster, and the effect of failures on acknowledged
/// messages on another. Only in the second do Trijet's members connect through relays, whose overhead would show in a
/// speed pass. The product is Apache RocketMQ if its jars are given; it is not tested for disk loss or partitions.
public record ModeTrial(
        ClusterShape shape,
        Path below,
        Optional<Path> rocketMq,
        @JsonProperty("wish") Options options) {
    private static final String PREFIX = "trijet-compare-";

    /// The settings of a trial. `isCrashed` enables fault injection, and `handsOff` is the time before the operator
    /// intervenes. `pollNameServerMillis` is the sending client's route poll interval; empty for its default of 30
    /// s.
    public record Options(
            SpeedPass.Options speed, boolean isCrashed, Duration handsOff, OptionalInt pollNameServerMillis) {
        CrashPass.Options crash() {
            var pace = new SendingApplication.Pace(
                    speed.inFlight(), Duration.ZERO, speed.bodyBytes(), pollNameServerMillis);
            return new CrashPass.Options(speed.messages(), pace, handsOff);
        }
    }

    /// The results of the injected failures; null for a failure that was not injected.
    record FaultResults(
            CrashPass.@Nullable Result crash,
            DiskLoss.@Nullable Result diskLoss,
            SplitBrain.@Nullable Result splitBrain) {
        static final FaultResults NONE = new FaultResults(null, null, null);
    }

    Contender contender() {
        return rocketMq.isPresent() ? Contender.theirs(shape.mode()) : Contender.ours(shape.mode());
    }

    /// Describes the cluster, for progress output.
    String describe() {
        return rocketMq.isPresent()
                ? new RocketMqPlan(RocketMqMode.of(shape.mode()), shape.flush(), below, 0, RocketMqPlan.Variant.PLAIN)
                        .describe()
                : shape.describe();
    }

    /// Measures performance on a separate cluster, without faults.
    BenchReport speed(Progress progress) throws Failure, InterruptedException {
        return SpeedPass.run(shape, below, rocketMq, options.speed(), progress);
    }

    /// Injects the failures, if enabled, and returns their effect on acknowledged messages.
    FaultResults injectFaults(Comparison.Listener listener) throws Failure, InterruptedException {
        if (!options.isCrashed()) return FaultResults.NONE;
        return rocketMq.isPresent() ? injectIntoPeer(rocketMq.get(), listener) : injectIntoTrijet(listener);
    }

    private FaultResults injectIntoTrijet(Comparison.Listener listener) throws Failure, InterruptedException {
        var contender = contender();
        return Trial.run(Trial.Setup.relayed(shape, below, PREFIX), _ -> {}, trial -> {
            listener.step(contender, "crash", "killing the leader midway, then verifying every message");
            var crash =
                    new CrashPass(new CrashScene.OwnScene(trial), options.crash()).run(listener.progress(contender));
            listener.step(contender, "disk", "killing the leader and erasing its disk");
            var disk = new DiskLoss(trial).run(crash.acknowledged());
            listener.step(contender, "split-brain", "isolating the leader and writing to both sides");
            var split = new SplitBrain(trial).run();
            return new FaultResults(crash.result(), disk, split);
        });
    }

    private FaultResults injectIntoPeer(Path jars, Comparison.Listener listener) throws Failure, InterruptedException {
        listener.step(contender(), "crash", "killing the master midway, then verifying every message");
        try (var running = RocketMqCluster.start(shape, below, jars)) {
            var crash = new CrashPass(new PeerScene(running), options.crash()).run(listener.progress(contender()));
            return new FaultResults(crash.result(), null, null);
        } catch (IOException e) {
            throw Trial.verificationFailure(describe(), e);
        }
    }
}
