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
    void a_node_that_logs_errors_only_still_reports_who_changed_what() throws Exception {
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
