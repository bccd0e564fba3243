// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class FormatCommandTest {
    @TempDir
    Path data;

    private long forksAfterFormat(boolean isRebuilt) throws IOException {
        var command = new CommandLine(new FormatCommand());
        assertThat(command.execute("--data=" + data, "--mode=single", "--rebuilt=" + isRebuilt))
                .isZero();
        try (var files = Files.walk(data)) {
            return files.filter(file -> file.endsWith("replication/fork-rebuild"))
                    .count();
        }
    }

    @Test
    void a_rebuilt_node_has_a_fork() throws IOException {
        assertThat(forksAfterFormat(true)).isOne();
    }

    @Test
    void a_new_node_has_no_fork() throws IOException {
        assertThat(forksAfterFormat(false)).isZero();
    }
}
