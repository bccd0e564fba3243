// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterAdminTest {
    @Test
    void a_command_waits_for_an_election() throws Exception {
        try (var broker = new AnsweringBroker(_ -> Response.ok())) {
            broker.elect(3);
            var address = Address.parse(broker.address());
            assertThat(new ClusterAdmin(List.of(address)).leaders()).containsEntry("broker-a", address);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.NO_PERMISSION, ResponseCode.SYSTEM_ERROR, ResponseCode.SYSTEM_BUSY})
    void an_error_does_not_mean_that_a_group_has_no_consumers(int code) throws Exception {
        try (var broker = new AnsweringBroker(request -> Response.reject(
                "idle".equals(request.fields().get("consumerGroup")) ? ResponseCode.CONSUMER_NOT_ONLINE : code,
                "no"))) {
            var admin = new ClusterAdmin(List.of(Address.parse(broker.address())));

            assertThat(admin.members("idle")).isEmpty();
            assertThatThrownBy(() -> admin.members("g")).isInstanceOf(ErrorResponse.class);
            assertThatThrownBy(() -> admin.broadcasts("g")).isInstanceOf(ErrorResponse.class);
        }
    }
}
