// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BodySourceTest {
    private static List<String> lines(String input) throws IOException {
        var source = BodySource.lines(new ByteArrayInputStream(input.getBytes(UTF_8)));
        var lines = new ArrayList<String>();
        for (var next = source.next(); next.isPresent(); next = source.next()) lines.add(new String(next.get(), UTF_8));
        return lines;
    }

    @Test
    void each_line_that_is_not_empty_is_a_body_without_its_line_end() throws Exception {
        assertThat(lines("größe\r\n\n b \nlast")).containsExactly("größe", " b ", "last");
        assertThat(lines("")).isEmpty();
    }

    @Test
    void a_body_above_the_limit_is_rejected() throws Exception {
        var longest = "x".repeat(BodySource.MAX_BYTES);
        assertThat(lines(longest + "\r\n")).hasSize(1);
        assertThatThrownBy(() -> lines(longest + "x\n")).hasMessageContaining("4MiB");
        assertThat(BodySource.whole(new ByteArrayInputStream(new byte[BodySource.MAX_BYTES])))
                .hasSize(BodySource.MAX_BYTES);
        assertThatThrownBy(() -> BodySource.whole(new ByteArrayInputStream(new byte[BodySource.MAX_BYTES + 1])))
                .hasMessageContaining("4MiB");
    }
}
