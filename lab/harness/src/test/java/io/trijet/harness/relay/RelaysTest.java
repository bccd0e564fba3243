// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.harness.machine.TcpSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RelaysTest {
    @Test
    void the_dialling_process_is_identified_by_its_socket() throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var dialled = new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort());
                var accepted = listener.accept()) {
            var other = Dialler.socket(accepted).orElseThrow();
            assertThat(other).isNotEqualTo(Dialler.socket(dialled).orElseThrow());
            assertThat(Dialler.has(ProcessHandle.current().pid(), other)).isTrue();
            assertThat(Dialler.has(ProcessHandle.current().pid(), "socket:[0]")).isFalse();
            assertThatThrownBy(() -> Dialler.of(accepted, List.of())).isInstanceOf(IOException.class);
        }
    }

    @Test
    void the_other_end_is_found_among_all_connections() {
        var table = TcpSocket.parse(List.of(
                "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
                "   0: 0100007F:1F90 0100007F:0050 06 00000000:00000000 03:00000A 00000000     0        0 0 3 0",
                "   1: 0100007F:0050 0100007F:1F90 01 00000000:00000000 00:000000 00000000     0        0 41 1 0",
                "   2: 0100007F:1F90 0100007F:0050 01 00000000:00000000 00:000000 00000000     0        0 42 1 0"));
        assertThat(Dialler.socket(table, 8080, 80)).contains("socket:[42]");
        assertThat(Dialler.socket(table, 8081, 80)).isEmpty();
    }

    @Test
    void only_the_member_that_dials_is_sent_through_a_relay() throws Exception {
        var plan = ClusterPlan.of(
                new ClusterShape(ClusterMode.RAFT, 3, ClusterMode.RAFT.defaultShards(), ClusterPlan.Flush.SYNC),
                Path.of("data"),
                PortPlan.standard());
        var n0 = plan.node("n0").orElseThrow();
        var n1 = plan.node("n1").orElseThrow();
        try (var relays = new Relays()) {
            assertThat(relays.address(n1, n0)).isEqualTo(n0.memberAddress());
            assertThat(relays.address(n0, n1)).isNotEqualTo(n1.memberAddress());
            assertThat(relays.address(n0, n1)).isEqualTo(relays.address(n0, n1));
        }
    }
}
