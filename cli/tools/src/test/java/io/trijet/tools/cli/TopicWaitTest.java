// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AnsweringBroker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class TopicWaitTest {
    private static void awaitWithResponse(int code) throws Exception {
        try (var broker = new AnsweringBroker(_ -> Response.reject(code, "the reason"))) {
            new TopicWait(Duration.ofMillis(1)).await(Connections.admin(broker.address()), "orders", _ -> {});
        }
    }

    @Test
    void the_limit_is_the_idle_time_or_else_30_seconds_outside_a_terminal() {
        assertThat(TopicWait.of(Duration.ofMinutes(2), false).limit()).hasMinutes(2);
        assertThat(TopicWait.of(Duration.ofSeconds(5), true).limit()).hasSeconds(5);
        assertThat(TopicWait.of(Duration.ZERO, false).limit()).hasSeconds(30);
        assertThat(TopicWait.of(Duration.ZERO, true).limit()).isZero();
    }

    @Test
    void a_topic_that_never_appears_is_a_negative_result() {
        assertThatThrownBy(() -> awaitWithResponse(ResponseCode.TOPIC_NOT_EXIST))
                .hasMessage("topic orders does not exist")
                .isInstanceOfSatisfying(Failure.class, e -> assertThat(e.code()).isEqualTo(ExitCode.NO));
    }

    @Test
    void another_error_is_neither_success_nor_a_missing_topic() {
        assertThatThrownBy(() -> awaitWithResponse(ResponseCode.NO_PERMISSION)).hasMessageContaining("the reason");
    }
}
