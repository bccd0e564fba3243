// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Which failed sends are the official client's own: it forgets calls on a connection that breaks (docs/failover.md).
final class SendsTest {
    private static final String TIMEOUT = "sendDefaultImpl call timeout";
    private static final long DEATH_NANOS = Duration.ofSeconds(10).toNanos();

    private static boolean isClients(String why, long beganMillis, long endedMillis) {
        var one = new SentMessage(
                new SentMessageId(SentMessageId.newRun(), 0, 0),
                AckStatus.UNKNOWN,
                Optional.empty(),
                "",
                2,
                Duration.ofMillis(beganMillis).toNanos(),
                Duration.ofMillis(endedMillis).toNanos(),
                why);
        return Sends.wasForgottenAt(DEATH_NANOS, one);
    }

    @Test
    void a_send_that_was_under_way_when_a_node_died_may_wait_in_vain() {
        assertThat(isClients(TIMEOUT, 9_990, 12_990)).isTrue();
        assertThat(isClients(TIMEOUT, 10_499, 13_499)).isTrue();
    }

    @Test
    void no_other_failure_is_excused() {
        assertThat(isClients(TIMEOUT, 10_500, 13_500))
                .as("began after the death")
                .isFalse();
        assertThat(isClients(TIMEOUT, 6_990, 9_990)).as("ended before it").isFalse();
        assertThat(isClients("Send [3] times, still failed", 9_990, 10_010))
                .as("did not wait")
                .isFalse();
    }
}
