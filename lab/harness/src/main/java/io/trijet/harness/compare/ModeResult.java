// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.bench.BenchReport;
import io.trijet.harness.cluster.ClusterMode;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of one mode. Immutable; its JSON is the last line of `GET /challenge/level14/benchmark`.
///
/// `system` is the product: `trijet` or `rocketmq`. The first values are the medians of the speed passes, whose
/// individual results are in `runs`; `speed` is the pass with the median throughput. `acknowledged` to `unknown` come
/// from the pass in which the leader was killed midway, if there was one. Without that pass `lost` and `duplicated` are
/// null, because nothing was tested that could lose messages.
public record ModeResult(
        String system,
        String mode,
        String cluster,
        double tps,
        double p50Millis,
        double p99Millis,
        double p999Millis,
        double cpuSecondsPerMillion,
        long acknowledged,
        @Nullable Long lost,
        @Nullable Long duplicated,
        long unknown,
        CrashPass.@Nullable Result crash,
        DiskLoss.@Nullable Result diskLoss,
        SplitBrain.@Nullable Result splitBrain,
        List<Run> runs,
        BenchReport speed) {
    public ModeResult {
        runs = List.copyOf(runs);
    }

    /// Combines one or more benchmark reports with the results of the injected failures.
    static ModeResult of(Contender contender, List<BenchReport> passes, ModeTrial.FaultResults faultResults) {
        var bySpeed = passes.stream()
                .sorted(Comparator.comparingDouble(BenchReport::messagesPerSecond))
                .toList();
        var speed = bySpeed.get((bySpeed.size() - 1) / 2);
        var runs = passes.stream().map(Run::of).toList();
        var crash = faultResults.crash();
        return new ModeResult(
                contender.product().word(),
                contender.mode().word(),
                speed.target(),
                Run.median(runs, Run::tps),
                Run.median(runs, Run::p50Millis),
                Run.median(runs, Run::p99Millis),
                Run.median(runs, Run::p999Millis),
                Run.median(runs, Run::cpuSecondsPerMillion),
                crash == null ? speed.outcomes().acknowledged() : crash.acknowledged(),
                crash == null ? null : crash.proof().lost(),
                crash == null ? null : crash.proof().duplicated(),
                crash == null ? speed.outcomes().unknown() : crash.unknown(),
                crash,
                faultResults.diskLoss(),
                faultResults.splitBrain(),
                runs,
                speed);
    }

    boolean isOurs() {
        return system.equals(Contender.Product.TRIJET.word());
    }

    Contender contender() {
        var shape = ClusterMode.parse(mode);
        return isOurs() ? Contender.ours(shape) : Contender.theirs(shape);
    }
}
