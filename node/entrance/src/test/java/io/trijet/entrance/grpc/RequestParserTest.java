// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessagingServiceGrpc;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SystemProperties;
import java.io.ByteArrayInputStream;
import java.util.Collections;
import org.junit.jupiter.api.Test;

final class RequestParserTest {
    private final RequestParser<SendMessageRequest> parser =
            new RequestParser<>(MessagingServiceGrpc.getSendMessageMethod());

    /// The message and its system properties are two fields, and each key is one.
    private static SendMessageRequest withFields(int count) {
        var system = SystemProperties.newBuilder().addAllKeys(Collections.nCopies(count - 2, ""));
        return SendMessageRequest.newBuilder()
                .addMessages(Message.newBuilder().setSystemProperties(system))
                .build();
    }

    @Test
    void a_request_with_one_field_above_the_limit_is_not_parsed() {
        var largest = withFields(RequestParser.MAX_FIELDS);
        assertThat(parser.parse(parser.stream(largest))).isEqualTo(largest);
        assertThat(parser.parse(parser.stream(withFields(RequestParser.MAX_FIELDS + 1))))
                .isNull();
    }

    @Test
    void malformed_bytes_are_not_parsed() {
        assertThat(parser.parse(new ByteArrayInputStream(new byte[] {10, 100, 1})))
                .isNull();
    }

    @Test
    void fields_of_a_later_contract_are_dropped() {
        var known = SendMessageRequest.newBuilder()
                .addMessages(MessagesTest.sent(_ -> {}))
                .build();
        var unknown = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build());
        var later = known.toBuilder().setUnknownFields(unknown.build()).build();
        assertThat(parser.parse(parser.stream(later))).isEqualTo(known);
    }
}
