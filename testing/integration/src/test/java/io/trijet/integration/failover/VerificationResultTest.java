// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The verdict of `trijet failover` and `bench --compare` tells a replica that is behind from one that lost messages.
@Tag("long")
final class VerificationResultTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(5), OptionalInt.empty());

    @Test
    void a_message_counts_as_lost_if_no_replica_has_it_but_not_if_a_follower_lags(@TempDir Path directory)
            throws Exception {
        var shape = new ClusterShape(ClusterMode.RAFT, 3, 3, ClusterPlan.Flush.SYNC);
        var setup = new Trial.Setup(shape, directory.resolve("cluster"), Map.of(), true, Programs.node());

        var lost = Trial.run(setup, _ -> {}, trial -> {
            trial.play("late leader");
            var counts = new ArrayList<Long>();
            for (var topic : List.of("one", "two", "three")) counts.add(lost(trial, topic, send(trial, topic)));
            var acknowledged = new ArrayList<>(send(trial, "four"));
            var last = acknowledged.getLast();
            var neverSent = new SentMessageId(SentMessageId.newRun(), 0, 0);
            acknowledged.add(new Acknowledged(neverSent, last.queue(), last.offset() + 1_000, "", 1));
            counts.add(lost(trial, "four", acknowledged));
            return counts;
        });

        assertThat(lost).containsExactly(0L, 0L, 0L, 1L);
    }

    private static List<Acknowledged> send(Trial trial, String topic) throws Failure, InterruptedException {
        trial.createTopic(topic, 4);
        try (var traffic = trial.send(topic, PACE)) {
            assertThat(traffic.awaitAcknowledged(300, TestCluster.PATIENCE)).isTrue();
            traffic.stop();
            return traffic.acknowledged();
        }
    }

    private static long lost(Trial trial, String topic, List<Acknowledged> acknowledged)
            throws IOException, InterruptedException {
        return VerificationResult.of(trial.plan(), trial.cluster().http(), topic, acknowledged)
                .lost();
    }
}
