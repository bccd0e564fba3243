// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `async`: what a switch costs is known afterwards, and what was cut off is kept aside.
@Tag("long")
final class AsyncFailoverTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(4, Duration.ZERO, OptionalInt.empty());

    private final String topic = Clients.unique("async");

    @Test
    void after_a_kill_under_load_replicas_agree_and_only_the_newest_sends_are_lost() throws Exception {
        try (var cluster = TestCluster.of(ClusterMode.ASYNC, 2).start()) {
            cluster.createTopic(topic, 4);
            try (var traffic = cluster.send(topic, PACE)) {
                assertThat(traffic.awaitAcknowledged(1_000, TestCluster.PATIENCE))
                        .isTrue();
                cluster.kill("n0");
                traffic.stop();
                cluster.awaitDown("n1", "n0");
                cluster.promote("n1", true);
                cluster.startAndAwait("n0");
                cluster.awaitConverged("n0", "n1");

                var present = readAll(cluster);
                var byLoss = traffic.acknowledged().stream()
                        .collect(Collectors.partitioningBy(one -> present.contains(one.id())));
                var kept = byLoss.getOrDefault(true, List.of());
                // What async may lose is the tail of each thread's sends, never something in the middle.
                for (var lost : byLoss.getOrDefault(false, List.of()))
                    assertThat(present)
                            .noneMatch(id -> id.stream() == lost.id().stream()
                                    && id.sequence() > lost.id().sequence());
                cluster.requireSound(topic, kept);
            }
        }
    }

    private Set<SentMessageId> readAll(TestCluster cluster) throws Exception {
        var present = new HashSet<SentMessageId>();
        try (var readBack = new ReadBack()) {
            readBack.readTopic(
                    ReadBack.Replica.of(cluster.node("n1")),
                    topic,
                    List.of(),
                    (_, _, body) -> present.add(MessageBody.read(body).orElseThrow()));
        }
        return present;
    }
}
