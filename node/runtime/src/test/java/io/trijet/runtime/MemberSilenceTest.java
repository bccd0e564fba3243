// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Silent connections between members, in virtual time.
class MemberSilenceTest {
    private static final long LIMIT_MILLIS = 4_000;

    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private int sent;
    private int silent;
    private final MemberSilence silence =
            new MemberSilence(Duration.ofMillis(LIMIT_MILLIS), () -> sent++, () -> silent++);

    @BeforeEach
    void begin() {
        channel.freezeTime();
        silence.begin(channel.pipeline().firstContext());
    }

    @AfterEach
    void close() {
        var _ = channel.close();
    }

    private void pass(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void a_member_that_stops_sending_heartbeats_is_reported_silent_at_the_timeout() {
        silence.expect();
        silence.onBytesReceived();
        for (int i = 0; i < 4; i++) pass(1_000);
        assertThat(silent).isZero();
        pass(1_000);
        assertThat(silent).isEqualTo(1);
    }

    @Test
    void any_received_bytes_reset_the_silence_timeout() {
        silence.expect();
        for (int i = 0; i < 100; i++) {
            pass(1_000);
            if (i % 3 == 0) silence.onBytesReceived();
        }
        assertThat(silent).isZero();
        assertThat(sent).isEqualTo(101);
    }

    @Test
    void an_older_version_without_heartbeats_is_never_reported_silent_and_gets_one_heartbeat() {
        for (int i = 0; i < 100; i++) pass(1_000);
        assertThat(silent).isZero();
        assertThat(sent).isEqualTo(1);
    }

    @Test
    void a_pause_of_this_process_does_not_count_as_silence_of_the_peer() {
        silence.expect();
        silence.onBytesReceived();
        pass(60_000);
        silence.onBytesReceived();
        pass(1_000);
        assertThat(silent).isZero();
    }
}
