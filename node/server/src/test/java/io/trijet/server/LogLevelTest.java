// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class LogLevelTest {
    private static void use(Map<String, String> flags) throws Exception {
        LogLevel.use(Configuration.load(null, Map.of(), flags));
    }

    private static boolean reports(String logger) {
        return LoggerFactory.getLogger(logger).isInfoEnabled();
    }

    @Test
    void audit_lines_are_logged_at_log_level_error() throws Exception {
        use(Map.of());
        assertThat(reports("io.trijet")).isTrue();
        try {
            use(Map.of("log-level", "error"));
            assertThat(reports("io.trijet")).isFalse();
            assertThat(reports("audit")).isTrue();
        } finally {
            use(Map.of());
        }
        assertThat(reports("io.trijet")).isTrue();
    }
}
