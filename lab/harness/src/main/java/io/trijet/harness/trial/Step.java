// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import io.trijet.harness.fault.FaultKind;
import io.trijet.harness.fault.FaultTarget;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// One step of a run, executed while the applications keep running.
public sealed interface Step {
    /// Injects a fault, which lasts until the next `Heal`.
    record Inject(FaultKind kind, FaultTarget target) implements Step {}

    /// Waits for the given time, leaving any faults active.
    record Hold(Duration time) implements Step {}

    /// Waits for more than a minute, and checks that leaders are stable and sends succeed; see `StabilityCheck`.
    record Endure(Duration time) implements Step {}

    /// Creates a topic and a consumer group. The next step runs as soon as both are acknowledged.
    record CreateTopic() implements Step {}

    /// In modes without elections, promotes another node to replace the target of the last fault, as an operator
    /// would.
    record Promote() implements Step {}

    /// Runs `trijet recover` without accepting data loss, as an operator would.
    record Recover() implements Step {}

    /// Reverts all active faults, most recent first.
    record Heal() implements Step {}

    /// Waits until all replicas are in sync.
    record Settle() implements Step {}

    /// Repeats `steps` until `time` has elapsed.
    record Repeat(Duration time, List<Step> steps) implements Step {}

    /// Performs a rolling restart, waiting for each node to be in sync before restarting the next.
    record Roll() implements Step {}

    /// Parses steps such as `kill leader, hold 8, heal`. A fault is followed by its target, and `hold` and `endure`
    /// by a number of seconds.
    static List<Step> parse(String text) {
        return Arrays.stream(text.strip().split(",\\s+", -1)).map(Step::of).toList();
    }

    private static Step of(String text) {
        var words = text.split(" ", 2);
        return switch (words[0]) {
            case "hold" -> new Step.Hold(Duration.ofSeconds(Long.parseLong(words[1])));
            case "endure" -> new Step.Endure(Duration.ofSeconds(Long.parseLong(words[1])));
            case "found" -> new Step.CreateTopic();
            case "promote" -> new Step.Promote();
            case "recover" -> new Step.Recover();
            case "heal" -> new Step.Heal();
            case "settle" -> new Step.Settle();
            case "roll" -> new Step.Roll();
            default -> new Step.Inject(FaultKind.valueOf(constant(words[0])), FaultTarget.valueOf(constant(words[1])));
        };
    }

    private static String constant(String words) {
        return words.toUpperCase(Locale.ROOT).replace('-', '_').replace(' ', '_');
    }
}
