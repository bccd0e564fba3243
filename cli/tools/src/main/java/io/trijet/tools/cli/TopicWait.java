// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.text.Units;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.time.Duration;
import java.util.function.Consumer;

/// The bounded wait of `consume` for a topic that does not exist yet.
///
/// A script often starts its consumer just before the producer that creates the topic. On a terminal the name is more
/// likely misspelt, so the command does not wait there unless it has an idle time.
record TopicWait(Duration limit) {
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(200);

    /// Chooses the limit. `idle` is how long the command would wait for a message, or zero for no limit.
    static TopicWait of(Duration idle, boolean isTerminal) {
        if (idle.isPositive()) return new TopicWait(idle);
        return new TopicWait(isTerminal ? Duration.ZERO : DEFAULT_LIMIT);
    }

    /// Waits until the missing topic has a route. Throws if it has none within the limit.
    void await(ClusterAdmin cluster, String topic, Consumer<String> print) throws Failure, InterruptedException {
        if (limit.isPositive())
            print.accept("waiting up to " + Units.MILLIS.format(limit.toMillis()) + " for topic " + topic
                    + " to be created");
        long startNanos = System.nanoTime();
        while (true) {
            try {
                var _ = cluster.route(topic);
                return;
            } catch (Failure e) {
                if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) >= 0)
                    throw KnownNames.isUnknownTopic(e) ? missing(topic) : e;
            }
            Thread.sleep(POLL);
        }
    }

    private static Failure missing(String topic) {
        return new Failure(
                ExitCode.NO,
                "topic " + topic + " does not exist",
                "trijet topic list shows the topics; --wait-for-topic waits until it is created");
    }
}
