// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeTransportTest {
    @Test
    void the_temporary_directory_is_used_if_it_allows_execution(@TempDir Path temporary, @TempDir Path data) {
        assertThat(NativeTransport.directory(temporary, data)).isEmpty();
        assertThat(temporary).isEmptyDirectory();
    }

    /// A file system mounted `noexec`, as hardened machines mount /tmp. Needs root.
    @Test
    void the_data_directory_is_used_if_the_temporary_directory_is_mounted_noexec(
            @TempDir Path temporary, @TempDir Path data) throws Exception {
        run("mount", "-t", "tmpfs", "-o", "noexec,size=1m", "none", temporary.toString());
        try {
            assertThat(NativeTransport.directory(temporary, data)).contains(data);
            assertThat(NativeTransport.directory(temporary, temporary)).isEmpty();
        } finally {
            run("umount", temporary.toString());
        }
        assertThat(data).isEmptyDirectory();
    }

    private static void run(String... command) throws InterruptedException {
        try {
            int exit = new ProcessBuilder(command).inheritIO().start().waitFor();
            Assumptions.assumeTrue(exit == 0, "mounting needs root");
        } catch (IOException e) {
            Assumptions.abort("there is no program to mount with: " + e.getMessage());
        }
    }
}
