// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.config.ConfigText.Comment;
import io.trijet.protocol.config.ConfigText.Setting;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Lines are read as `java.util.Properties` reads the whole file.
class ConfigTextTest {
    private static final String TEXT = """
            # a comment \\
            node = n0
              ! another

            groups = a,\\
                b,\\
              # no comment
            path = C:\\\\x\\\\
            cluster:x
            umlaut = gr\\u00f6\\u00dfe
            alone
            last = 1 \\""";

    @Test
    void settings_are_those_of_java_properties() throws IOException {
        var expected = new Properties();
        expected.load(new StringReader(TEXT));
        for (var ends : new String[] {"\n", "\r\n", "\r"}) {
            var found = ConfigText.of(TEXT.replace("\n", ends).getBytes(StandardCharsets.UTF_8));
            assertThat(found.settings().stream().collect(Collectors.toMap(Setting::name, Setting::value)))
                    .isEqualTo(expected.stringPropertyNames().stream()
                            .collect(Collectors.toMap(
                                    name -> name,
                                    name -> expected.getProperty(name).strip())));
        }
    }

    @Test
    void comments_and_empty_lines_keep_their_places() {
        assertThat(ConfigText.of("#a\n\nb=1\n".getBytes(StandardCharsets.UTF_8)).lines())
                .containsExactly(new Comment("#a"), new Comment(""), new Setting("b", "1"));
    }
}
