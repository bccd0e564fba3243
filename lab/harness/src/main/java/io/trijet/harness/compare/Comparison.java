// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.harness.bench.BenchReport;
import io.trijet.harness.bench.BenchReport.Machine;
import io.trijet.harness.bench.Progress;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.peer.RocketMqPlan;
import io.trijet.tools.exit.Failure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.common.MQVersion;

/// Runs all modes in sequence, each on its own clusters. If another product is compared, its runs alternate with
/// Trijet's, so that other load on the machine affects both.
public record Comparison(@JsonProperty("wish") Options options) {
    /// The settings of a comparison: the modes, the flush policy, the trial to run for each mode, the parent
    /// directory of the clusters, the number of throughput runs, and the directory of Apache RocketMQ's jars if it
    /// is compared too.
    public record Options(
            List<ClusterMode> modes,
            ClusterPlan.Flush flush,
            ModeTrial.Options trial,
            Path below,
            int runs,
            Optional<Path> rocketMq) {
        public Options {
            modes = List.copyOf(modes);
        }
    }

    /// The output of `bench --compare -o json`: all results, with the command, machine and software that produced
    /// them. If RocketMQ is measured too, each of Trijet's results in `modes` is followed by RocketMQ's, and
    /// `ratios` compares each pair.
    public record Result(
            String command, Machine machine, List<String> software, List<ModeResult> modes, List<Ratio> ratios) {
        public Result {
            software = List.copyOf(software);
            modes = List.copyOf(modes);
            ratios = List.copyOf(ratios);
        }

        static Result of(String command, Machine machine, List<String> software, List<ModeResult> modes) {
            var ratios = new ArrayList<Ratio>();
            for (int i = 1; i < modes.size(); i++)
                if (!modes.get(i).isOurs()) ratios.addAll(Ratio.all(modes.get(i - 1), modes.get(i)));
            return new Result(command, machine, software, modes, ratios);
        }

        boolean hasPeer() {
            return modes.stream().anyMatch(mode -> !mode.isOurs());
        }
    }

    /// Receives the progress of the comparison.
    public interface Listener {
        void step(Contender contender, String step, String text);

        void done(ModeResult result);

        /// Returns the progress indicator that shows how many messages have been sent in the contender's
        /// benchmark.
        Progress progress(Contender contender);
    }

    public Result run(String command, Listener listener) throws Failure, InterruptedException {
        var machine = Machine.here();
        var results = new ArrayList<ModeResult>();
        for (var mode : options.modes()) results.addAll(compared(trials(mode), listener));
        return Result.of(command, machine, software(), results);
    }

    /// Returns the trials for one mode: Trijet's, followed by RocketMQ's if it is compared.
    private List<ModeTrial> trials(ClusterMode mode) {
        var shape = ClusterShape.of(mode, options.flush());
        var ours = new ModeTrial(shape, options.below(), Optional.empty(), options.trial());
        if (options.rocketMq().isEmpty()) return List.of(ours);
        return List.of(ours, new ModeTrial(shape, options.below(), options.rocketMq(), options.trial()));
    }

    private List<ModeResult> compared(List<ModeTrial> trials, Listener listener) throws Failure, InterruptedException {
        var passes = new ArrayList<List<BenchReport>>();
        for (var _ : trials) passes.add(new ArrayList<>());
        for (int run = 1; run <= options.runs(); run++) {
            for (int i = 0; i < trials.size(); i++) {
                var trial = trials.get(i);
                var which = options.runs() == 1 ? "" : " (run " + run + " of " + options.runs() + ")";
                listener.step(trial.contender(), "speed", "measuring " + trial.describe() + which);
                passes.get(i).add(trial.speed(listener.progress(trial.contender())));
            }
        }
        var results = new ArrayList<ModeResult>();
        for (int i = 0; i < trials.size(); i++) {
            var trial = trials.get(i);
            var result = ModeResult.of(trial.contender(), passes.get(i), trial.injectFaults(listener));
            results.add(result);
            listener.done(result);
        }
        return results;
    }

    /// Describes the software that was measured, including the heap sizes, which a reader needs to interpret the
    /// results.
    private List<String> software() {
        var used = new ArrayList<String>();
        used.add("Trijet's nodes: " + NodeCommand.ofThisProcess().heap() + ", each with an embedded name server");
        if (options.rocketMq().isPresent()) used.add(RocketMqPlan.software());
        used.add("official client: " + MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION));
        return used;
    }
}
