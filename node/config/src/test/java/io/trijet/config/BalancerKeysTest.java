// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.PublicAddress;
import io.trijet.environment.Address;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BalancerKeysTest {
    private static ServerConfig config(String... namesAndValues) throws ConfigException {
        var map = new HashMap<>(Map.of("mode", "raft", "members", "n0@127.0.0.1:10912"));
        for (int i = 0; i < namesAndValues.length; i += 2) map.put(namesAndValues[i], namesAndValues[i + 1]);
        return ServerConfig.of(Configuration.of("node.conf", map, Map.of(), Map.of()), "c1");
    }

    private static PublicAddress address(String... namesAndValues) throws ConfigException {
        return config(namesAndValues).node().publicAddress().orElseThrow();
    }

    @Test
    void without_the_key_clients_connect_to_the_nodes() throws Exception {
        assertThat(config().node().publicAddress()).isEmpty();
        assertThat(config().remoting().proxies()).isEmpty();
    }

    @Test
    void public_ports_default_to_the_nodes_ports_also_for_later_broker_names() throws Exception {
        var address = address("public-host", "10.0.0.9");

        assertThat(address.of(1)).hasToString("10.0.0.9:11011");
        assertThat(address.of(17)).hasToString("10.0.0.9:12611");
    }

    @Test
    void ports_for_later_broker_names_continue_from_the_configured_ones() throws Exception {
        assertThat(address("public-host", "10.0.0.9", "public-ports", "30001, 30005")
                        .ports())
                .startsWith(30_001, 30_005, 30_105)
                .hasSize(18);
    }

    @Test
    void routes_use_the_host_name_and_message_ids_its_ip_address() throws Exception {
        var address = address("public-host", "localhost");

        assertThat(address.of(0)).hasToString("localhost:10911");
        assertThat(address.storeHostOf(0)).contains(new Address("127.0.0.1", 10_911));
        assertThat(address("public-host", "fd00::9").of(0)).hasToString("[fd00::9]:10911");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        public-host         | 10.0.0.9:10911    | without a port
        public-host         | 0.0.0.0           | that clients can reach
        public-host         | 10.0.0.8,10.0.0.9 | one host name
        public-ports        | 30001,30001       | a distinct port
        public-ports        | 30101,30001       | a distinct port
        public-ports        | 65500             | a distinct port
        group-ports         | none              | a port for each broker name
        proxy-protocol-from | balancer          | IP addresses or ranges
        """)
    void an_invalid_load_balancer_setting_is_rejected_with_advice(String key, String value, String advice) {
        assertThatThrownBy(() -> config("public-host", "10.0.0.9", key, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void ports_without_a_host_are_refused() {
        assertThatThrownBy(() -> config("public-ports", "30001")).hasMessageContaining("without public-host");
    }
}
