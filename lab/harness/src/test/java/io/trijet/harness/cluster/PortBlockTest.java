// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class PortBlockTest {
    @Test
    void a_claimed_port_block_cannot_be_claimed_again_until_it_is_closed() throws Exception {
        int first;
        try (var block = PortBlock.claim()) {
            first = block.first();
            assertThatThrownBy(() -> PortBlock.claim(first)).isInstanceOf(BindException.class);
            try (var other = PortBlock.claim()) {
                assertThat(Math.abs(other.first() - first)).isGreaterThanOrEqualTo(PortBlock.SIZE);
            }
        }
        PortBlock.claim(first).close();
    }

    @Test
    void a_block_in_which_a_port_is_in_use_is_left_alone() throws Exception {
        int first;
        try (var block = PortBlock.claim()) {
            first = block.first();
        }
        try (var taken = new ServerSocket(first + 7, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> PortBlock.claim(first))
                    .as("beside " + taken)
                    .isInstanceOf(BindException.class);
        }
        PortBlock.claim(first).close();
    }
}
