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
    /// Breaks something, until the next `Heal`.
    record Inject(FaultKind kind, FaultTarget target) implements Step {}

    /// Lets it be so.
    record Hold(Duration time) implements Step {}

    /// Lets it be so for more than a minute, in which leaders stay and sends go on: see `StabilityCheck`.
    record Endure(Duration time) implements Step {}

    /// Somebody makes a topic and a consumer group, and what comes next comes right after they are acknowledged.
    record Found() implements Step {}

    /// In modes without elections: an operator makes another node master in place of the one that was struck
    /// last.
    record Promote() implements Step {}

    /// An operator runs `trijet recover`, and accepts no loss.
    record Recover() implements Step {}

    /// Undoes all that is broken, the last first.
    record Heal() implements Step {}

    /// Waits until everyone is in sync.
    record Settle() implements Step {}

    /// Goes through these steps again and again, until this time is over.
    record Repeat(Duration time, List<Step> steps) implements Step {}

    /// Restarts all nodes one by one, each after the one before is in sync.
    record Roll() implements Step {}

    /// Reads steps from text: `kill leader, hold 8, heal`. A fault is followed by whom it strikes, `hold` and `endure`
    /// by seconds.
    static List<Step> parse(String text) {
        return Arrays.stream(text.strip().split(",\\s+", -1)).map(Step::of).toList();
    }

    private static Step of(String text) {
        var words = text.split(" ", 2);
        return switch (words[0]) {
            case "hold" -> new Step.Hold(Duration.ofSeconds(Long.parseLong(words[1])));
            case "endure" -> new Step.Endure(Duration.ofSeconds(Long.parseLong(words[1])));
            case "found" -> new Step.Found();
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
