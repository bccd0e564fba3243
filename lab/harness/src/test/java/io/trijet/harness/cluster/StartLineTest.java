// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class StartLineTest {
    private static String said(boolean isTerminal) {
        var heard = new ByteArrayOutputStream();
        try (var line = new StartLine(new PrintStream(heard, false, StandardCharsets.UTF_8), isTerminal)) {
            line.accept("n0: starts");
            line.accept("n0: ready");
        }
        return heard.toString(StandardCharsets.UTF_8);
    }

    @Test
    void on_a_terminal_one_line_is_renewed_and_cleared_in_the_end() {
        assertThat(said(true)).isEqualTo("\r\033[Ktrijet: 0 s; n0: starts\r\r\033[Ktrijet: 0 s; n0: ready\r\r\033[K\r");
    }

    @Test
    void a_quick_start_leaves_nothing_in_a_file() {
        assertThat(said(false)).isEmpty();
    }

    @Test
    void an_overlong_line_is_truncated() {
        assertThat(StartLine.truncate("x".repeat(79))).hasSize(79).doesNotContain("…");
        assertThat(StartLine.truncate("x".repeat(80))).hasSize(79).endsWith("…");
    }
}
