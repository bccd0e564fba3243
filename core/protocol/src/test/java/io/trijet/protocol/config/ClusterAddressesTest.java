// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tools find a cluster by the file of one of its nodes.
class ClusterAddressesTest {
    private static ClusterAddresses of(String text, Map<String, String> environment) {
        var problems = new ArrayList<String>();
        var values = ConfigText.of(text.getBytes(StandardCharsets.UTF_8)).values(problems);
        assertThat(problems).isEmpty();
        return ClusterAddresses.of(values, environment);
    }

    private static List<String> nameServers(String text) {
        return of(text, Map.of()).nameServers().stream().map(Address::toString).toList();
    }

    /// The file of docs/deploy.md.
    @Test
    void nodes_on_several_machines_are_found_by_their_addresses() {
        var found = of("""
            mode = raft
            members = mq1@10.0.0.1:10912,mq2@10.0.0.2:10912,mq3@10.0.0.3:10912
            secret-file = /etc/trijet/secret
            data = /var/lib/trijet/data
            http-listen = 0.0.0.0:8071
            """, Map.of());
        assertThat(found.nameServers())
                .containsExactly(
                        new Address("10.0.0.1", 9876), new Address("10.0.0.2", 9876), new Address("10.0.0.3", 9876));
        assertThat(found.http()).isEqualTo("http://127.0.0.1:8071");
        assertThat(found.otherHttp())
                .containsExactly("http://10.0.0.1:8071", "http://10.0.0.2:8071", "http://10.0.0.3:8071");
    }

    @Test
    void a_node_by_itself_is_at_its_own_addresses() {
        assertThat(nameServers("")).containsExactly("127.0.0.1:9876");
        assertThat(nameServers("Namesrv-Listen = \"0.0.0.0:24076\" # all\n")).containsExactly("127.0.0.1:24076");
        assertThat(nameServers("namesrv-listen = none\nbroker-listen = 10.0.0.7:10911\n"))
                .containsExactly("10.0.0.7:10911");
        var found = of("http-listen = 127.0.0.1:24071\nhttp-tls = yes\n", Map.of());
        assertThat(found.http()).isEqualTo("https://127.0.0.1:24071");
        assertThat(found.otherHttp()).isEmpty();
    }

    @Test
    void broker_port_overrides_the_port_of_a_node_without_a_name_server() {
        var text = "namesrv-listen = none\nlistenPort = 24911\n";

        assertThat(nameServers(text.replace("listenPort", "broker-port"))).containsExactly("127.0.0.1:24911");
        assertThat(of(text, Map.of("TRIJET_BROKER_PORT", "24921")).nameServers())
                .containsExactly(new Address("127.0.0.1", 24_921));
        assertThat(of(text, Map.of("TRIJET_BROKER_PORT", "tcp://192.0.2.1:1")).nameServers())
                .containsExactly(new Address("127.0.0.1", 24_911));
    }

    @Test
    void client_addresses_take_precedence_over_member_addresses() {
        assertThat(nameServers("""
            members = a@10.0.0.1:10912, b@10.0.0.2:10912
            brokers = b@192.168.0.2:10911
            namesrv-listen = 192.168.0.1:9999
            """)).containsExactly("192.168.0.1:9999", "10.0.0.1:9999", "192.168.0.2:9999");
    }

    @Test
    void the_environment_wins_as_it_does_for_the_node() {
        var found = of("http-listen = 127.0.0.1:1\n", Map.of("TRIJET_HTTP_LISTEN", "127.0.0.1:2"));
        assertThat(found.http()).isEqualTo("http://127.0.0.1:2");
    }
}
