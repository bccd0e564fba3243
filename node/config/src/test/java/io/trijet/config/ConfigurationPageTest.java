// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// Comparison of the keys in `docs/configuration.md` with `trijet server --list-keys`.
class ConfigurationPageTest {
    @Test
    void the_page_has_every_key_with_its_default_and_meaning_and_whether_it_may_change() throws Exception {
        var rows = new ArrayList<String>();
        for (var line : Configuration.reference().lines().toList()) {
            var parts = line.strip().split(" = ", 2);
            var rest = parts[1].split(" +", 2);
            var defaultText = rest[0].isEmpty() ? "" : "`" + rest[0] + "`";
            boolean isLive = rest[1].endsWith(Configuration.LIVE);
            var meaning = rest[1].replace(Configuration.LIVE, "");
            rows.add("| `" + parts[0] + "` | " + defaultText + " | " + (isLive ? "yes" : "") + " | " + meaning + " |");
        }
        assertThat(Files.readString(Path.of("..", "..", "docs", "configuration.md"))
                        .lines())
                .as("in docs/configuration.md: regenerate the table from trijet server --list-keys")
                .filteredOn(line -> line.startsWith("| `"))
                .containsExactlyElementsOf(rows);
    }
}
