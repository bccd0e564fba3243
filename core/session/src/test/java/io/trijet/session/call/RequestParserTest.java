// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SystemProperties;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RequestParserTest {
    private static Optional<com.google.protobuf.Message> parse(byte[] bytes) {
        return RequestParser.parse(Method.SEND_MESSAGE, bytes);
    }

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
        assertThat(parse(largest.toByteArray())).contains(largest);
        assertThat(parse(withFields(RequestParser.MAX_FIELDS + 1).toByteArray()))
                .isEmpty();
    }

    @Test
    void malformed_bytes_are_not_parsed() {
        assertThat(parse(new byte[] {10, 100, 1})).isEmpty();
    }

    @Test
    void fields_of_a_later_contract_are_dropped() {
        var known = SendMessageRequest.newBuilder()
                .addMessages(Message.newBuilder().setTopic(Resource.newBuilder().setName("T")))
                .build();
        var unknown = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build());
        var later = known.toBuilder().setUnknownFields(unknown.build()).build();
        assertThat(parse(later.toByteArray())).contains(known);
    }

    @Test
    void fields_inside_an_unknown_group_count() {
        var values = UnknownFieldSet.Field.newBuilder();
        for (int i = 0; i < RequestParser.MAX_FIELDS / 2; i++) values.addVarint(1 << 20);
        var half = UnknownFieldSet.newBuilder().addField(1, values.build()).build();
        var group = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addGroup(half).build())
                .build()
                .toByteString();

        assertThat(parse(group.toByteArray())).isPresent();
        assertThat(parse(group.concat(group).toByteArray())).isEmpty();
    }
}
