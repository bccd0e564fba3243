// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JoinMessageTest {
    @ParameterizedTest
    @CsvSource({"100, 30, mq4:10912", "100, 200, '[::1]:1'", "0, 0, ''", "9223372036854775807, 1, ''"})
    void a_join_message_survives_encoding_for_any_disk_figures(long total, long usable, String address) {
        var own = Optional.of(address).filter(text -> !text.isEmpty()).map(Address::parse);
        var message = new JoinMessage(DiskReport.of(total, usable, List.of()), own);
        assertThat(JoinMessage.decode(message.encode())).contains(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "1", "0 0", "1 2", "-1 0", "2 1 ", "2 1 host", "2 1 a,b:1", "2 1 a:1 b:2", "2 1 a:99999"})
    void a_malformed_join_message_is_rejected(String text) {
        assertThat(JoinMessage.decode(MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8))))
                .isEmpty();
    }
}
