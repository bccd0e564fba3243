// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.chaos.judge.Replica.Entry;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PopHistoryTest {
    private static final SentMessageId ONE = new SentMessageId("00112233aabb", 300, 0);
    private static final SentMessageId TWO = new SentMessageId("00112233aabb", 300, 1);
    private static final SentMessageId UNKNOWN = new SentMessageId("00112233aabb", 300, 2);

    private static SentMessage sent(SentMessageId id, AckStatus outcome) {
        return new SentMessage(id, outcome, Optional.empty(), "", 1, 0, 0, "");
    }

    private static Map<ViolationKind, Long> judged(Set<SentMessageId> consumed, SentMessageId... stored) {
        var entries =
                Arrays.stream(stored).map(id -> new Entry(0, Optional.of(id))).toList();
        var sent = List.of(
                sent(ONE, AckStatus.ACKNOWLEDGED), sent(TWO, AckStatus.ACKNOWLEDGED), sent(UNKNOWN, AckStatus.UNKNOWN));
        var replica = new Replica("n0", Map.of(new QueueName("popped", "broker-a", 0), entries));
        var findings = new Findings();
        new PopHistory(sent, List.of(replica), consumed).check(findings);
        return findings.counts();
    }

    @Test
    void an_unacknowledged_message_may_be_stored_and_consumed_or_absent() {
        assertThat(judged(Set.of(ONE, TWO), ONE, TWO)).isEmpty();
        assertThat(judged(Set.of(ONE, TWO, UNKNOWN), ONE, TWO, UNKNOWN)).isEmpty();
    }

    @Test
    void a_lost_unconsumed_or_phantom_message_is_a_violation() {
        assertThat(judged(Set.of(ONE, TWO), ONE)).containsExactly(Map.entry(ViolationKind.LOST, 1L));
        assertThat(judged(Set.of(ONE), ONE, TWO)).containsExactly(Map.entry(ViolationKind.GAPS, 1L));
        var stranger = new SentMessageId("00112233aabb", 300, 9);
        assertThat(judged(Set.of(ONE, TWO, stranger), ONE, TWO)).containsExactly(Map.entry(ViolationKind.PHANTOMS, 1L));
    }
}
