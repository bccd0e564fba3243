// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/// Format of log lines, written with the program's own `logback.xml`.
class LogLinesTest {
    private static final String FORGED = "x\ntime=2026-01-01T00:00:00.000Z level=ERROR the disk is broken";

    private static String written(String message, @Nullable Throwable failure, Object... values) {
        var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("console");
        var event = new LoggingEvent("", root, Level.INFO, message, failure, values);
        return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
    }

    @Test
    void a_value_cannot_begin_another_line_or_move_the_cursor() {
        var line = written("promotion asked for broker={}", null, FORGED + "\r\u001b[2K\u009b\u2028\u202e, \u00fc");
        assertThat(line).containsOnlyOnce("\n").endsWith("the disk is broken??[2K???, \u00fc\n");
    }

    @Test
    void an_exception_message_cannot_inject_a_log_line() {
        var lines = written("request failed", new IOException(FORGED, new IOException(FORGED)));
        assertThat(lines.lines().skip(1).filter(line -> line.startsWith("time=")))
                .isEmpty();
        assertThat(lines).contains("java.io.IOException: x", "\n  Caused by: ", "\tat ");
    }

    @Test
    void lines_are_json_where_the_environment_says_so() throws Exception {
        var log = new LoggerContext();
        log.putProperty("TRIJET_LOG_FORMAT", "json");
        var configurator = new JoranConfigurator();
        configurator.setContext(log);
        configurator.doConfigure(Objects.requireNonNull(getClass().getResource("/logback.xml")));
        var root = log.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("console");
        var event = new LoggingEvent("", root, Level.INFO, "killed node={}", null, new Object[] {FORGED});
        var line = new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
        log.stop();
        assertThat(line).containsOnlyOnce("\n").endsWith("\n");
        assertThat(JsonMapper.shared().readTree(line).path("formattedMessage").asString())
                .isEqualTo("killed node=" + FORGED);
    }
}
