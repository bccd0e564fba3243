// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PlainLineTest {
    @Test
    void control_and_bidi_characters_are_escaped() {
        assertThat(PlainLine.of("a\nb\u001b[2J\u0085\u009b\u2029\u202e\u2066\u200f"))
                .isEqualTo("a\\u000ab\\u001b[2J\\u0085\\u009b\\u2029\\u202e\\u2066\\u200f");
        assertThat(PlainLine.of(Character.toString(0xe0001))).isEqualTo("\\udb40\\udc01");
    }

    @Test
    void text_of_any_language_stays_as_it_is() {
        var text = "Grüße, 消息, رسالة, \ud83d\ude00 {\"a\": 'b'}";
        assertThat(PlainLine.of(text)).isSameAs(text);
    }

    @Test
    void multiline_text_keeps_its_newlines_and_escapes_other_control_characters() {
        assertThat(PlainLine.linesOf("a\n\tb\r\n")).isEqualTo("a\n\\u0009b\\u000d\n");
    }
}
