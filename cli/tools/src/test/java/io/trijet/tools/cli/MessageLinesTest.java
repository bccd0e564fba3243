// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.cli.MessagePrinter.Bodies;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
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
        var bare = json.valueToTree(MessagePrinter.line(message("hello")));
        assertThat(bare.get("keys").isNull()).isTrue();
        assertThat(bare.get("tags").isNull()).isTrue();

        var message = message("hello");
        message.setKeys("null");
        message.setTags("a");
        var full = json.valueToTree(MessagePrinter.line(message));
        assertThat(full.get("keys").asString()).isEqualTo("null");
        assertThat(full.get("tags").asString()).isEqualTo("a");
    }

    @Test
    void json_has_the_bytes_of_a_body_only_if_it_is_not_utf8() throws Exception {
        var any = new Any();
        var out = new StringWriter();
        var err = new StringWriter();
        new CommandLine(any)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err, true))
                .parseArgs("-o", "JSON");
        var printer = new MessagePrinter(any.output, Optional.empty(), OutputStream.nullOutputStream());

        printer.print(List.of(message("张三\ufffd")));
        assertThat(out.toString()).endsWith("\"body\":\"张三\ufffd\"}\n");
        assertThat(err.toString()).isEmpty();

        printer.print(List.of(binary(), binary()));
        assertThat(out.toString()).endsWith("\"body\":\"\\b\ufffd\\u0001\",\"bodyBase64\":\"CJYB\"}\n");
        assertThat(err.toString()).hasLineCount(1).contains("warning", "bodyBase64");
    }

    @Test
    void bodies_are_written_as_bytes_as_lines_or_in_base64() throws Exception {
        assertThat(written(Bodies.RAW)).isEqualTo("08960161");
        assertThat(written(Bodies.LINES)).isEqualTo("0896010a610a");
        assertThat(HexFormat.of().parseHex(written(Bodies.BASE64)))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("CJYB\nYQ==\n");
    }

    private static MessageExt binary() {
        var message = message("");
        message.setBody(HexFormat.of().parseHex("089601"));
        return message;
    }

    private static String written(Bodies format) throws Exception {
        var any = new Any();
        new CommandLine(any).parseArgs();
        var bytes = new ByteArrayOutputStream();
        new MessagePrinter(any.output, Optional.of(format), bytes).print(List.of(binary(), message("a")));
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    @Test
    void line_breaks_and_control_characters_in_a_body_are_escaped() {
        assertThat(MessagePrinter.text(MessagePrinter.line(message(HOSTILE))))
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

    @Test
    void a_send_says_that_no_node_is_responding() throws Exception {
        // A socket that is bound, but does not listen, reserves a port that refuses connections.
        try (var closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var address = "127.0.0.1:" + closed.getLocalPort();
            var text = new StringWriter();
            int code = CommandLineProgram.parserOf(SendCommand.class)
                    .setOut(new PrintWriter(text, true))
                    .execute("orders", "--body", "x", "--namesrv", address);

            assertThat(text.toString()).contains("no node is responding at", address, "trijet dev");
            assertThat(code).isEqualTo(1);
        }
    }
}
