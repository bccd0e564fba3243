// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.balancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.api.answer.BalancerTargets.Port;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What is refused. `LoadBalancerTest` has HAProxy itself run the rest.
final class HaproxyConfigTest {
    private static BalancerTargets node(int number, String publicHost, int publicPort, String http) {
        var port = new Port("broker-1", "broker-a", publicPort, "10.0.0." + number + ":10911");
        return new BalancerTargets("mq" + number, List.of("mq1", "mq2"), publicHost, false, http, List.of(port));
    }

    private static String text(BalancerTargets second) {
        return new HaproxyConfig(List.of(node(1, "mq", 10_911, "http://10.0.0.1:8071"), second), "*", Optional.empty())
                .text();
    }

    @Test
    void a_node_with_https_is_checked_so() {
        assertThat(text(node(2, "mq", 10_911, "https://10.0.0.2:8071")))
                .contains("server mq1 10.0.0.1:8071 check\n", "server mq2 10.0.0.2:8071 check check-ssl verify none\n")
                .doesNotContain("send-proxy");
    }

    @ParameterizedTest
    @CsvSource({
        "mq, 30001, http://10.0.0.2:8071, mq1 and mq2 advertise different ports to clients",
        "mq, 10911, http://127.0.0.1:8071, set its http-listen"
    })
    void nodes_that_it_could_not_serve_are_named(String publicHost, int publicPort, String http, String why) {
        assertThatThrownBy(() -> text(node(2, publicHost, publicPort, http))).hasMessageContaining(why);
    }

    @Test
    void it_is_written_before_routes_name_it_and_says_so() {
        var first = node(1, "mq", 10_911, "http://10.0.0.1:8071");

        assertThat(new HaproxyConfig(List.of(first), "*", Optional.empty()).warning())
                .isEmpty();
        assertThat(new HaproxyConfig(List.of(first, node(2, "", 10_911, "http://10.0.0.2:8071")), "*", Optional.empty())
                        .warning())
                .get()
                .asString()
                .contains("public-host");
    }
}
