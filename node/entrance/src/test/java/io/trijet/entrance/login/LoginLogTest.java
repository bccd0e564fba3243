// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Meter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

final class LoginLogTest {
    private final ArrayDeque<SubstituteLoggingEvent> lines = new ArrayDeque<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final LoginLog log = new LoginLog(
            new EventRecordingLogger(new SubstituteLogger("login", lines, false), lines), () -> now, Meter.NONE);

    @Test
    void rejected_tokens_cannot_flood_the_log_or_hide_a_log_in() {
        var failure = new LoginException("expired");
        for (int i = 0; i <= LoginLog.MAX_LINES; i++) log.tokenRejected(failure, "10.0.0.1");
        assertThat(lines).hasSize(LoginLog.MAX_LINES);

        lines.clear();
        log.loggedIn(new Person("ann", List.of(), ""), "10.0.0.2");
        now = now.plus(LoginLog.PERIOD);
        log.tokenRejected(failure, "10.0.0.1");
        assertThat(lines).extracting(line -> line.getArgumentArray()[0]).containsExactly("ann", 1L, "10.0.0.1");
    }
}
