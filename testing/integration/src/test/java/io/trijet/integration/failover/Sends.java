// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/// Waits for what an application that sends without a break gets acknowledged.
final class Sends {
    private static final Duration NOTICED = Duration.ofMillis(500);
    /// What the client says of a call that waited for its whole time.
    private static final String FORGOTTEN = "sendDefaultImpl call timeout";
    /// So many tell that it goes on.
    private static final long SOME = 100;

    private Sends() {}

    static void awaitFromEach(SendingApplication traffic, List<String> groups) {
        for (var group : groups) await(() -> count(traffic, group), SOME, group);
    }

    static void awaitMore(SendingApplication traffic) {
        await(traffic::acknowledgedCount, traffic.acknowledgedCount() + SOME, "any group");
    }

    static void awaitMore(SendingApplication traffic, String group) {
        await(() -> count(traffic, group), count(traffic, group) + SOME, group);
    }

    /// A client whose connection breaks fails the calls that wait on it, unless another thread of it has made
    /// the next connection just before: then they wait for their whole time. That is the client's own
    /// (docs/failover.md), and concerns only what had begun before it noticed.
    static void requireNoneFailedThatBeganAfter(long nanos, SendingApplication traffic) {
        long own = traffic.failedBegunBefore(nanos + NOTICED.toNanos());
        assertThat(traffic.failedCount() - own).as(traffic.firstError()).isZero();
    }

    /// The same where nodes die at several moments. One thread replaces the connection that the others wait on, so
    /// never do all of them wait in vain.
    static void requireNoneFailedButAt(List<Long> deathsNanos, SendingApplication traffic, int threads) {
        var failed =
                traffic.sent().stream().filter(one -> !one.isAcknowledged()).toList();
        assertThat(failed)
                .filteredOn(one -> deathsNanos.stream().noneMatch(death -> wasForgottenAt(death, one)))
                .isEmpty();
        for (long death : deathsNanos)
            assertThat(failed).filteredOn(one -> wasForgottenAt(death, one)).hasSizeLessThan(threads);
    }

    /// Whether the client let a send wait for its whole time because a node died under it.
    static boolean wasForgottenAt(long deathNanos, SentMessage one) {
        return one.why().equals(FORGOTTEN)
                && one.beganNanos() - deathNanos < NOTICED.toNanos()
                && one.endedNanos() - deathNanos > 0;
    }

    /// The same where connections break several times: each thread waits for at most one such call.
    static void requireNoneFailedButThoseForgotten(SendingApplication traffic, int threads) {
        assertThat(traffic.sent())
                .filteredOn(one -> !one.isAcknowledged())
                .extracting(SentMessage::why)
                .isSubsetOf(FORGOTTEN);
        assertThat(traffic.failedCount()).isLessThanOrEqualTo(threads);
    }

    private static long count(SendingApplication traffic, String group) {
        return traffic.byGroup().getOrDefault(group, 0L);
    }

    private static void await(Callable<Long> count, long wanted, String where) {
        Awaitility.await("acknowledged sends to " + where)
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .until(count, now -> now >= wanted);
    }
}
