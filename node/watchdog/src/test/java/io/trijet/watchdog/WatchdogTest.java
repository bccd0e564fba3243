// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The watchdog's thread with the standard limits, on nodes that follow a script.
@Tag("long")
@Timeout(120)
final class WatchdogTest {
    /// No process has an id this high, so none of the nodes waits for a processor.
    private static final long PID = 1L << 40;

    private static final int SETTLED_ROUNDS = WatchdogRule.Limits.standard().settledProbes();
    private static final Watchdog.Watched HEALTHY = new Watchdog.Watched("n0", PID);
    private static final Watchdog.Watched REPLACED = new Watchdog.Watched("n1", PID + 1);
    private static final Watchdog.Watched STARTING = new Watchdog.Watched("n1", PID + 2);
    private static final Watchdog.Watched HUNG = new Watchdog.Watched("n2", PID + 3);

    /// After all have settled, `n1` gets a process that never answers, and `n2` stops answering.
    private static final class ScriptedNodes implements Watchdog.Nodes {
        private final AtomicInteger round = new AtomicInteger();
        private final CompletableFuture<Watchdog.Watched> firstKilled = new CompletableFuture<>();
        private final CompletableFuture<Thread> thread = new CompletableFuture<>();

        @Override
        public List<Watchdog.Watched> watched() {
            thread.complete(Thread.currentThread());
            return List.of(HEALTHY, round.incrementAndGet() <= SETTLED_ROUNDS ? REPLACED : STARTING, HUNG);
        }

        @Override
        public boolean isLive(Watchdog.Watched node, Duration within) {
            return node.equals(HEALTHY) || round.get() <= SETTLED_ROUNDS;
        }

        @Override
        public void kill(Watchdog.Watched node) {
            firstKilled.complete(node);
        }
    }

    @Test
    void the_watchdog_kills_a_hung_node_spares_a_starting_one_and_ends_when_closed() throws Exception {
        var nodes = new ScriptedNodes();
        try (var _ = Watchdog.start(nodes)) {
            assertThat(nodes.firstKilled.get()).isEqualTo(HUNG);
        }
        assertThat(nodes.thread.get().join(Duration.ofMinutes(1))).isTrue();
    }
}
