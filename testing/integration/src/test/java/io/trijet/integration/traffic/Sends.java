// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/// Waits for what an application that sends without a break gets acknowledged.
public final class Sends {
    /// What the client says of a call that waited for its whole time.
    private static final String FORGOTTEN = "sendDefaultImpl call timeout";
    /// So many tell that it goes on.
    private static final long SOME = 100;

    private Sends() {}

    public static void awaitFromEach(SendingApplication traffic, List<String> groups) {
        for (var group : groups) await(() -> count(traffic, group), SOME, group);
    }

    public static void awaitMore(SendingApplication traffic) {
        await(traffic::acknowledgedCount, traffic.acknowledgedCount() + SOME, "any group");
    }

    public static void awaitMore(SendingApplication traffic, String group) {
        awaitMore(traffic, List.of(group));
    }

    /// From now on at each of them.
    public static void awaitMore(SendingApplication traffic, List<String> groups) {
        var before = traffic.byShard();
        for (var group : groups) await(() -> count(traffic, group), before.getOrDefault(group, 0L) + SOME, group);
    }

    /// No send failed, but for those that the client itself forgets: when a connection breaks and another of its
    /// threads has just made the next one, calls on the old one wait for their whole time (docs/failover.md). That
    /// happens to at most `maxForgotten`. Clients are patient, so a busy machine fails no send.
    public static void requireNoneFailed(SendingApplication traffic, int maxForgotten) {
        assertThat(traffic.failed().map(SentMessage::why)).isSubsetOf(FORGOTTEN).hasSizeLessThanOrEqualTo(maxForgotten);
    }

    private static long count(SendingApplication traffic, String group) {
        return traffic.byShard().getOrDefault(group, 0L);
    }

    private static void await(Callable<Long> count, long wanted, String where) {
        Awaitility.await("acknowledged sends to " + where)
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .until(count, now -> now >= wanted);
    }
}
