// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.ReplicationReport.ReplicaReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AnswersTest {
    @Test
    void a_replica_report_is_reduced_to_its_progress_fields() {
        var replica = new ReplicaReport(
                "n1",
                "follower",
                Optional.of(30L),
                Optional.of(20L),
                Optional.of(10L),
                Optional.of(true),
                "UP",
                "hears the leader",
                0);
        var progress = new Answers.ShardProgress("broker-a", "raft", "n0", 40, 20, List.of(replica));
        assertThat(AnswerJson.text(progress))
                .isEqualTo("{\"group\":\"broker-a\",\"mode\":\"raft\",\"leader\":\"n0\",\"end\":40,\"safeEnd\":20,"
                        + "\"replicas\":[{\"node\":\"n1\",\"role\":\"follower\",\"end\":30,\"flushed\":20,"
                        + "\"lagBytes\":10,\"inSync\":true}]}");
    }
}
