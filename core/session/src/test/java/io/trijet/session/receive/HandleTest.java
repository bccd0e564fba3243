// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HandleTest {
    /// As a client got it from Apache RocketMQ 5.5.0.
    private static final String SEEN = "0 1797867824788 15000 0 0 broker-a 3 0 2664";

    @Test
    void a_handle_has_the_form_that_rocketmq_gives_it() {
        assertThat(Handle.read(SEEN)).contains(new Handle(1797867824788L, 15_000, "broker-a", 3, 0, 2664));
        assertThat(Handle.read(SEEN).map(Handle::write)).contains(SEEN);
    }

    @Test
    void a_changed_time_makes_another_handle_for_the_same_message() {
        var changed = Handle.read(SEEN).orElseThrow().changed(new Result.Invisible(1797867974214L, 25_000));
        assertThat(changed).isEqualTo(new Handle(1797867974214L, 25_000, "broker-a", 3, 0, 2664));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "no handle", "0 1797867824788 15000 0 0 broker-a 3 0", "0 1 2 0 0 broker-a 3 0 far"})
    void a_malformed_handle_is_rejected(String text) {
        assertThat(Handle.read(text)).isEmpty();
    }
}
