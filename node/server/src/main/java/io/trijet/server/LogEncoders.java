// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.trijet.config.Configuration;
import io.trijet.config.Keys;
import io.trijet.config.LogFormat;
import org.slf4j.LoggerFactory;

/// Writes log events as lines of text or JSON, according to the key `log-format`.
///
/// Text on the console is formatted by logback's configuration file, which an operator may replace.
final class LogEncoders {
    private LogEncoders() {}

    static void use(Configuration values) {
        if (values.get(Keys.LOG_FORMAT) != LogFormat.JSON
                || !(LoggerFactory.getILoggerFactory() instanceof LoggerContext log)) return;
        log.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).iteratorForAppenders().forEachRemaining(appender -> {
            if (appender instanceof ConsoleAppender<ILoggingEvent> console) console.setEncoder(json(log));
        });
    }

    /// Returns a started encoder. `pattern` applies only to the text format.
    static Encoder<ILoggingEvent> of(LogFormat format, LoggerContext log, String pattern) {
        return switch (format) {
            case JSON -> json(log);
            case TEXT -> {
                var encoder = new PatternLayoutEncoder();
                encoder.setContext(log);
                encoder.setPattern(pattern);
                encoder.start();
                yield encoder;
            }
        };
    }

    /// Returns a JSON encoder that writes only the fields of the text format.
    private static Encoder<ILoggingEvent> json(LoggerContext log) {
        var encoder = new JsonEncoder();
        encoder.setContext(log);
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithContext(false);
        encoder.setWithMarkers(false);
        encoder.setWithMDC(false);
        encoder.setWithKVPList(false);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithFormattedMessage(true);
        encoder.start();
        return encoder;
    }
}
