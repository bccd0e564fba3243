// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TableTest {
    private static Map<String, Object> row(String name, Object count) {
        var row = new LinkedHashMap<String, Object>();
        row.put("name", name);
        row.put("count", count);
        return row;
    }

    @Test
    void columns_fit_their_content_and_numbers_are_right_aligned() {
        assertThat(Table.of(List.of(row("a", 7), row("a long name", 123_456)))).isEqualTo("""
                        NAME          COUNT
                        a                 7
                        a long name  123456
                        """);
    }

    @Test
    void control_characters_in_a_cell_are_escaped() {
        assertThat(Table.of(List.of(row("a\nb\u001b[31m\u009b\u2028\u202e", 7), row("\ud83d\ude00 \u00fc", 8))))
                .hasLineCount(3)
                .contains("a\\u000ab\\u001b[31m\\u009b\\u2028\\u202e", "\ud83d\ude00 \u00fc")
                .matches("(?s)[^\\p{Cc}\\p{Cf}\\p{Zl}]*\n.*\n.*\n");
    }

    @Test
    void an_empty_table_prints_none() {
        assertThat(Table.of(List.of())).isEqualTo("(none)\n");
    }
}
