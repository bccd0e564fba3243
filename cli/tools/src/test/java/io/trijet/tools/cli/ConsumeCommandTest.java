// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConsumeCommandTest {
    private static ServerSocket listening() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static Address addressOf(ServerSocket socket) {
        return new Address("127.0.0.1", socket.getLocalPort());
    }

    @Test
    void a_name_server_that_is_down_is_left_out() throws Exception {
        try (var up = listening()) {
            var down = listening();
            down.close();

            assertThat(ConsumeCommand.reachable(List.of(addressOf(down), addressOf(up))))
                    .isEqualTo(addressOf(up).toString());
            assertThatThrownBy(() -> ConsumeCommand.reachable(List.of(addressOf(down))))
                    .isInstanceOf(Failure.class)
                    .hasMessageStartingWith("no name server is responding (" + addressOf(down));
        }
    }
}
