// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.trijet.config.Configuration;
import io.trijet.config.Keys;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/// The log level of the process. Verbose libraries have their own levels in `logback.xml`.
///
/// If the key `log-level` is not set, the level comes from logback's configuration file, which an operator may replace.
final class LogLevel {
    private static final Optional<Level> OF_FILE = root().map(Logger::getLevel);

    private LogLevel() {}

    private static Optional<Logger> root() {
        return LoggerFactory.getILoggerFactory() instanceof LoggerContext log
                ? Optional.of(log.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME))
                : Optional.empty();
    }

    static void use(Configuration values) {
        var level = values.isDefault(Keys.LOG_LEVEL) ? OF_FILE : Optional.of(Level.toLevel(values.get(Keys.LOG_LEVEL)));
        root().ifPresent(root -> level.ifPresent(root::setLevel));
    }
}
