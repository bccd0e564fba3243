// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.trijet.config.Configuration;
import io.trijet.config.LogFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/// Format of log lines, written with the program's own `logback.xml`.
class LogLinesTest {
    private static final String FORGED = "x\ntime=2026-01-01T00:00:00.000Z level=ERROR the disk is broken";

    private static String written(String message, @Nullable Throwable failure, Object... values) {
        var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("STDERR");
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

    /// The fields that `docs/monitoring.md` names.
    private static List<String> documentedFields() throws Exception {
        var page = Files.readString(Path.of("..", "..", "docs", "monitoring.md"));
        var logs = page.substring(page.indexOf("\n## Logs\n"), page.indexOf("\n## Alerts\n"));
        return Pattern.compile("(?m)^\\| `([A-Za-z]+)` \\|")
                .matcher(logs)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void as_json_an_event_is_a_line_with_the_documented_fields() throws Exception {
        var log = new LoggerContext();
        var encoder = LogEncoders.of(LogFormat.JSON, log, "");
        var logger = log.getLogger("io.trijet.Test");
        var failure = new IOException(FORGED, new IOException("cause"));
        var event = new LoggingEvent("", logger, Level.WARN, "denied user={}", failure, new Object[] {FORGED});
        var line = new String(encoder.encode(event), StandardCharsets.UTF_8);

        assertThat(line).containsOnlyOnce("\n").endsWith("\n");
        var fields = JsonMapper.shared().readTree(line);
        assertThat(fields.propertyNames()).containsExactlyElementsOf(documentedFields());
        assertThat(fields.path("formattedMessage").asString()).isEqualTo("denied user=" + FORGED);
        assertThat(fields.at("/throwable/cause/message").asString()).isEqualTo("cause");
    }

    @Test
    void the_key_log_format_changes_the_lines_of_the_console() throws Exception {
        var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        var appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("STDERR");
        var before = appender.getEncoder();
        try {
            LogEncoders.use(Configuration.load(null, Map.of(), Map.of()));
            assertThat(appender.getEncoder()).isSameAs(before);
            LogEncoders.use(Configuration.load(null, Map.of("TRIJET_LOG_FORMAT", "json"), Map.of()));
            assertThat(written("node ready", null)).startsWith("{\"timestamp\":");
        } finally {
            appender.setEncoder(before);
        }
    }
}
