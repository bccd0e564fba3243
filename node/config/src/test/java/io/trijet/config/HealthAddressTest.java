// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthAddressTest {
    private static Optional<HealthAddress> with(String key, String value) throws ConfigException {
        var file =
                new HashMap<>(Map.of("node", "n0", "mode", "raft", "members", "n0@127.0.0.1:10912,n1@127.0.0.2:10912"));
        file.put(key, value);
        return ServerConfig.of(Configuration.of("node.conf", file, Map.of(), Map.of()), "c1")
                .listening()
                .health();
    }

    @Test
    void the_default_is_on_the_host_of_the_http_port() throws Exception {
        assertThat(with("http-listen", "0.0.0.0:8071")).contains(new HealthAddress(new Address("0.0.0.0", 8079), true));
        assertThat(with("http-open", "health")).contains(new HealthAddress(new Address("127.0.0.1", 8079), true));
    }

    @Test
    void a_configured_address_is_required() throws Exception {
        assertThat(with("health-listen", "0.0.0.0:9000"))
                .contains(new HealthAddress(new Address("0.0.0.0", 9000), false));
    }

    @ParameterizedTest
    @CsvSource({
        "health-listen, none",
        "http-open, none",
        "http-open, metrics",
        "health-listen, ''",
        "http-listen, 127.0.0.1:8072",
        "members, 'n0@127.0.0.1:10912,n1@127.0.0.1:10922'",
        "members, n0@127.0.0.1:8079",
        "member-listen, 127.0.0.1:8079",
        "namesrv-listen, 127.0.0.1:8079",
        "grpc-listen, 127.0.0.1:8079",
        "broker-listen, 127.0.0.1:8079",
        "broker-listen, 127.0.0.1:8081",
        "group-ports, '7000,7100,8079'"
    })
    void there_is_no_health_address_if_it_is_disabled_or_its_port_may_be_needed_otherwise(String key, String value)
            throws Exception {
        assertThat(with(key, value)).isEmpty();
    }

    @Test
    void there_is_no_default_if_the_http_port_requires_certificates() throws Exception {
        var file = Map.of("http-tls", "true", "http-tls-client-auth", "require");

        assertThat(HealthAddress.of(Configuration.of("node.conf", file, Map.of(), Map.of()), Set.of(), false))
                .isEmpty();
    }
}
