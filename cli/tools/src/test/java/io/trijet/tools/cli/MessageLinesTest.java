// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.json.JsonMapper;

/// Output of `send` and `consume` about a message.
final class MessageLinesTest {
    private static final String HOSTILE = "a\u001b[2Jb\u0085\u009b31m\u2028\u202e\nc";

    @Command
    private static final class Any {
        @Mixin
        private Output output = new Output();
    }

    private static MessageExt message(String body) {
        var message = new MessageExt();
        message.setBrokerName("broker-a");
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        return message;
    }

    private static String printed(Object value, String forPeople, String... options) {
        var any = new Any();
        var out = new StringWriter();
        new CommandLine(any).setOut(new PrintWriter(out)).parseArgs(options);
        any.output.print(value, () -> forPeople);
        return out.toString();
    }

    @Test
    void missing_keys_and_tags_are_null_in_json() {
        var json = JsonMapper.builder().build();
        var bare = json.valueToTree(ConsumeCommand.line(message("hello")));
        assertThat(bare.get("keys").isNull()).isTrue();
        assertThat(bare.get("tags").isNull()).isTrue();

        var message = message("hello");
        message.setKeys("null");
        message.setTags("a");
        var full = json.valueToTree(ConsumeCommand.line(message));
        assertThat(full.get("keys").asString()).isEqualTo("null");
        assertThat(full.get("tags").asString()).isEqualTo("a");
    }

    @Test
    void a_body_cannot_leave_its_line() {
        assertThat(ConsumeCommand.text(ConsumeCommand.line(message(HOSTILE))))
                .endsWith("  a\\u001b[2Jb\\u0085\\u009b31m\\u2028\\u202e\\u000ac");
    }

    @Test
    void terminal_control_characters_are_escaped_in_the_output() {
        assertThat(printed("", HOSTILE + "\n")).isEqualTo("a\\u001b[2Jb\\u0085\\u009b31m\\u2028\\u202e\nc\n");
        var json = printed(HOSTILE, "", "-o", "JSON");
        assertThat(json.strip()).doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}]");
        assertThat(JsonMapper.builder().build().readTree(json).asString()).isEqualTo(HOSTILE);
    }

    @Test
    void a_reason_is_one_line() {
        assertThat(SendCommand.reason(new MQClientException(13, "the message body length is zero")))
                .isEqualTo("the message body length is zero");
        assertThat(SendCommand.reason(new MQBrokerException(14, "disk full"))).isEqualTo("disk full");
        var tried =
                new MQClientException("Send [3] times, still failed\nSee a page", new MQBrokerException(14, "full"));
        assertThat(SendCommand.reason(tried)).isEqualTo("Send [3] times, still failed: full");
    }
}
