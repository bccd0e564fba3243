// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import io.trijet.config.ConfigException;
import io.trijet.config.LogFormat;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDate;
import java.time.ZoneId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class AuditFileTest {
    private static final long RETAINED_BYTES = 128 << 20;

    @TempDir
    private Path directory;

    @AfterEach
    void detach() {
        var log = (LoggerContext) LoggerFactory.getILoggerFactory();
        for (var name : new String[] {"audit", "io.trijet.dispatch.access.AccessLog"})
            log.getLogger(name).detachAndStopAllAppenders();
        log.getLogger("audit").setAdditive(true);
    }

    @Test
    void changes_and_denials_are_written_to_a_file_that_other_users_cannot_read() throws Exception {
        var file = directory.resolve("audit.log");
        AuditFile.open(file, LogFormat.TEXT, RETAINED_BYTES);
        LoggerFactory.getLogger("audit").info("user={} request={}", "ann", "CREATE\nuser=root");
        LoggerFactory.getLogger("io.trijet.dispatch.access.AccessLog").warn("denied user={}", "bob");
        LoggerFactory.getLogger("other").warn("something else");

        var lines = Files.readAllLines(file);
        assertThat(lines).hasSize(2);
        assertThat(lines.getFirst()).startsWith("time=").endsWith("Z user=ann request=CREATE?user=root");
        assertThat(lines.getLast()).endsWith("denied user=bob");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void a_rotation_deletes_the_oldest_files_beyond_the_total_size() throws Exception {
        var today = LocalDate.now(ZoneId.systemDefault());
        var oldest = sparse("audit.log." + today.minusDays(3) + ".0", 40);
        var newer = sparse("audit.log." + today.minusDays(2) + ".0", 40);
        AuditFile.open(sparse("audit.log", 65), LogFormat.TEXT, RETAINED_BYTES);

        LoggerFactory.getLogger("audit").info("user=ann");
        detach(); // This waits for the deletions.

        assertThat(oldest).doesNotExist();
        assertThat(newer).exists();
    }

    private Path sparse(String name, long mebibytes) throws IOException {
        var path = directory.resolve(name);
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(mebibytes << 20);
        }
        return path;
    }

    @Test
    void the_file_keeps_its_permissions_over_a_rotation() throws Exception {
        var permissions = PosixFilePermissions.fromString("rw-rw----");
        var file = Files.setPosixFilePermissions(sparse("audit.log", 65), permissions);
        AuditFile.open(file, LogFormat.TEXT, RETAINED_BYTES);

        LoggerFactory.getLogger("audit").info("user=ann");

        assertThat(Files.size(file)).isBetween(1L, 100L);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(permissions);
    }

    @Test
    void a_total_size_below_two_files_is_rejected() {
        assertThatThrownBy(() -> AuditFile.open(directory.resolve("audit.log"), LogFormat.TEXT, RETAINED_BYTES - 1))
                .hasMessageContaining("audit-retention-size");
    }

    @Test
    void audit_lines_are_json_if_the_log_format_is_json() throws Exception {
        var file = directory.resolve("audit.log");
        AuditFile.open(file, LogFormat.JSON, RETAINED_BYTES);
        LoggerFactory.getLogger("audit").info("user={} request={}", "ann", "CREATE");
        assertThat(Files.readString(file)).startsWith("{").contains("\"formattedMessage\":\"user=ann request=CREATE\"");
    }

    @Test
    void an_unwritable_audit_file_is_rejected_at_startup() {
        assertThatThrownBy(() -> AuditFile.open(directory.resolve("missing/audit.log"), LogFormat.TEXT, RETAINED_BYTES))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("audit-file");
    }
}
