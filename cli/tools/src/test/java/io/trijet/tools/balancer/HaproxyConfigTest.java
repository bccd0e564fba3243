// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.balancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.api.answer.BalancerTargets.Port;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is refused. `LoadBalancerTest` has HAProxy itself run the rest.
final class HaproxyConfigTest {
    private static BalancerTargets node(int number, String publicHost, int publicPort, String health) {
        var host = "10.0.0." + number;
        var port = new Port("broker-1", "broker-a", publicPort, host + ":10911");
        return new BalancerTargets(
                "mq" + number,
                List.of("mq1", "mq2"),
                publicHost,
                false,
                "https://" + host + ":8071",
                health,
                List.of(port));
    }

    private static HaproxyConfig with(BalancerTargets second) {
        return new HaproxyConfig(
                List.of(node(1, "mq", 10_911, "http://10.0.0.1:8079"), second), Set.of(), "*", Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "http://127.0.0.1:8079"})
    void a_node_without_a_reachable_health_port_is_checked_at_its_https_port(String health) {
        assertThat(with(node(2, "mq", 10_911, health)).text())
                .contains("server mq1 10.0.0.1:8079 check\n", "server mq2 10.0.0.2:8071 check check-ssl verify none\n")
                .doesNotContain("send-proxy");
    }

    @Test
    void nodes_that_advertise_different_ports_are_rejected_by_name() {
        assertThatThrownBy(() -> with(node(2, "mq", 30_001, "")).text())
                .hasMessageContaining("mq1 and mq2 advertise different ports to clients");
    }

    @Test
    void a_node_without_a_public_host_causes_a_warning() {
        assertThat(with(node(2, "mq", 10_911, "http://10.0.0.2:8079")).warnings())
                .isEmpty();
        assertThat(with(node(2, "", 10_911, "http://10.0.0.2:8079")).warnings())
                .singleElement()
                .asString()
                .contains("public-host");
    }
}
