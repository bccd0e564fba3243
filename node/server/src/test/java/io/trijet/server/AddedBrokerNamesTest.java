// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.runtime.FreePort;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A running node with the broker name `a` gets the broker name `b`.
@Tag("long")
final class AddedBrokerNamesTest extends ConsoleNode {
    private final int port = FreePort.withVipChannel();

    AddedBrokerNamesTest() {
        var member = "127.0.0.1:" + FreePort.next();
        flags.put("member-listen", member);
        flags.put("members", "n0@" + member);
        flags.put("mode", "raft");
        flags.put("groups", "a");
        flags.put("group-ports", Integer.toString(port));
        flags.put("grpc-listen", "none");
    }

    @Test
    void an_added_broker_name_waits_for_its_port_and_is_then_served_and_registered() throws Exception {
        try (var nameServer = new SmallNameServer(ServerSocketFactory.getDefault())) {
            flags.put("register-with", nameServer.address());
            restart();
            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                add();
                eventually(() ->
                        assertThat(get("/health/ready").body()).contains("b, which this node cannot open", ":" + port));
                assertThat(nameServer.addresses("b")).isEmpty();
            }

            eventually(() -> assertThat(nameServer.addresses("b")).containsEntry(0L, "127.0.0.1:" + port));
            assertThat(get("/health/ready").body()).doesNotContain("cannot open");
            assertThat(get("/v1/node").body()).contains("\"group.b\":\"127.0.0.1:" + port);
            assertServedAt(port);
        }
    }

    @Test
    void an_added_broker_name_has_a_vip_channel_also_after_a_restart_and_behind_a_load_balancer() throws Exception {
        var targetsBefore = get("/v1/balancer").body();
        add();
        awaitLeader();
        assertServedAt(port - 2);

        restart();
        assertServedAt(port);
        assertServedAt(port - 2);
        assertThat(targetsBefore).contains("broker-2-vip", "127.0.0.1:" + (port - 2));
    }

    @Test
    void an_added_broker_name_is_served_even_if_the_port_of_its_vip_channel_is_taken() throws Exception {
        try (var _ = new ServerSocket(port - 2, 1, InetAddress.getLoopbackAddress())) {
            add();
            awaitLeader();
            assertServedAt(port);
        }
    }

    private void add() throws Exception {
        var response = post("/v1/broker-names", "{\"name\":\"b\"}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private void awaitLeader() {
        eventually(() -> assertThat(get("/health/leader/b").statusCode()).isEqualTo(200));
    }

    private static void assertServedAt(int port) throws IOException {
        var address = new Address("127.0.0.1", port);
        try (var broker = RemotingClient.connect(address, Duration.ofSeconds(60), CallerIdentity.ANONYMOUS)) {
            var settings =
                    broker.call(RequestCode.GET_BROKER_CONFIG, Fields.NONE).body();
            assertThat(new String(settings.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8).lines())
                    .contains("brokerName=b");
        }
    }
}
