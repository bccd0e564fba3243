// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Keeps an old broker closed to producers while it runs empty. `routesLast` is how long producers may use an old
/// route.
public record BrokerWatch(BrokerGate gate, InventoryReader reader, Set<String> ignored, Duration routesLast) {
    /// Topics whose routes are looked at each time: whatever opens the broker opens all, or goes on for long.
    private static final int MOST = 200;

    private static final Duration LOOK = Duration.ofSeconds(5);

    public BrokerWatch {
        ignored = Set.copyOf(ignored);
    }

    /// What is there now. Changes nothing.
    public Remainder look() throws Failure {
        var topics = gate.topics(reader);
        Collections.shuffle(topics);
        return Remainder.of(
                reader.read(), gate.broker(), ignored, gate.open(topics.subList(0, Math.min(MOST, topics.size()))));
    }

    /// Refuses if the broker is open in the beginning: whether it may be closed is for `BrokerGate` to say. If
    /// something opens it later it is closed anew. Returns once nothing was left, and nothing came, for
    /// `routesLast`, and what was changed before it began can open the broker no more.
    public Remainder untilEmpty(Consumer<Remainder> progress, Consumer<Failure> trouble)
            throws Failure, InterruptedException {
        if (!look().openTopics().isEmpty())
            throw new Failure(
                    ExitCode.REFUSED,
                    gate.broker() + " is open to producers",
                    "trijet takeover close " + gate.broker());
        long emptySince = System.nanoTime();
        long settledAt = emptySince + gate.mayOpenWithin(reader).plus(LOOK).toNanos();
        while (true) {
            boolean isSettled = System.nanoTime() - settledAt >= 0;
            var empty = Optional.<Remainder>empty();
            try {
                var left = look();
                if (!left.openTopics().isEmpty()) gate.wipe();
                progress.accept(left);
                empty = Optional.of(left).filter(Remainder::isEmpty);
            } catch (Failure e) {
                if (!InventoryReader.isPassing(e)) throw e;
                trouble.accept(e);
            }
            long now = System.nanoTime();
            if (empty.isEmpty()) emptySince = now;
            else if (isSettled && now - emptySince >= routesLast.toNanos()) return empty.get();
            Thread.sleep(LOOK);
        }
    }
}
