// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterAdminTest {
    @Test
    void a_command_waits_for_an_election() throws Exception {
        try (var broker = new AnsweringBroker(_ -> Response.ok())) {
            broker.elect(3);
            var address = Address.parse(broker.address());
            assertThat(new ClusterAdmin(List.of(address)).leaders()).containsEntry("broker-a", address);
        }
    }
}
