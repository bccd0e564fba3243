// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.util.FileSize;
import io.trijet.config.ConfigException;
import io.trijet.config.LogFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.LoggerFactory;

/// The audit log, `audit-file`: who changed what, and who was denied. It is rotated daily and at 64 MiB. Each
/// rotation deletes the files that are older than 90 days, and the oldest beyond `audit-retention-size`.
final class AuditFile {
    private static final String CHANGES = "audit";
    /// The name of the logger for denied requests. Its lines go to both the audit file and the node's log.
    private static final String REJECTIONS = "io.trijet.dispatch.access.AccessLog";

    private static final FileSize LARGEST = FileSize.valueOf("64MB");
    private static final int DAYS = 90;
    /// The line pattern. As in `logback.xml`, it replaces control characters, so that untrusted text cannot split
    /// an event across lines.
    private static final String LINE =
            "time=%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} " + "%replace(%message){'[\\p{C}\\u2028\\u2029]','?'}%n%nopex";

    /// An appender that creates each new file with the given permissions, where logback would use the umask's.
    private static final class Appender extends RollingFileAppender<ILoggingEvent> {
        private final Set<PosixFilePermission> permissions;

        Appender(Set<PosixFilePermission> permissions) {
            this.permissions = permissions;
        }

        @Override
        public void openFile(String name) throws IOException {
            var file = Path.of(name);
            try {
                if (!Files.exists(file)) {
                    Files.createFile(file, PosixFilePermissions.asFileAttribute(permissions));
                    // The umask may have removed some of them.
                    Files.setPosixFilePermissions(file, permissions);
                }
            } catch (IOException e) {
                // Some file systems reject a change of permissions, which must not end the audit log.
                addWarn("cannot create " + name + " with the permissions " + permissions, e);
            }
            super.openFile(name);
        }
    }

    private AuditFile() {}

    static void open(Path file, LogFormat format, long retainedBytes) throws ConfigException {
        // A rotated file is slightly larger than `LARGEST`, and must not be deleted at once.
        if (retainedBytes < 2 * LARGEST.getSize())
            throw new ConfigException("audit-retention-size must be at least 128MiB, was " + retainedBytes + " bytes");
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext log)) return;
        var appender = new Appender(create(file));
        appender.setContext(log);
        appender.setName("audit-file");
        appender.setFile(file.toString());
        appender.setEncoder(LogEncoders.of(format, log, LINE));
        var days = new SizeAndTimeBasedRollingPolicy<ILoggingEvent>();
        days.setContext(log);
        days.setParent(appender);
        days.setFileNamePattern(file + ".%d{yyyy-MM-dd}.%i");
        days.setMaxFileSize(LARGEST);
        days.setMaxHistory(DAYS);
        days.setTotalSizeCap(new FileSize(retainedBytes));
        appender.setRollingPolicy(days);
        days.start();
        appender.start();
        log.getLogger(CHANGES).setAdditive(false);
        for (var name : new String[] {CHANGES, REJECTIONS}) replace(log.getLogger(name), appender);
    }

    private static void replace(Logger logger, RollingFileAppender<ILoggingEvent> appender) {
        logger.detachAppender(appender.getName());
        logger.addAppender(appender);
        // Audit events are logged regardless of `log-level`.
        logger.setLevel(Level.INFO);
    }

    /// Creates the file without access for other users, and fails at startup if it is not writable: logback would
    /// just continue without it. Returns its permissions.
    private static Set<PosixFilePermission> create(Path file) throws ConfigException {
        try {
            if (!Files.exists(file))
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
            if (!Files.isWritable(file)) throw new IOException("it is not writable by this user");
            return Files.getPosixFilePermissions(file);
        } catch (IOException e) {
            throw new ConfigException("audit-file " + file + " cannot be written: " + e, e);
        }
    }
}
