// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OwnHostNamesTest {
    @Test
    void a_node_is_known_by_the_names_in_its_configuration_and_by_its_host_name() throws Exception {
        var settings = Map.of("http-listen", "0.0.0.0:8071", "node", "mq1", "members", "mq1@localhost:10912");
        var config = ServerConfig.of(Configuration.load(null, Map.of(), settings), "c1");
        assertThat(OwnHostNames.of(config))
                .contains(
                        "localhost",
                        Files.readString(Path.of("/proc/sys/kernel/hostname")).strip())
                .doesNotContain("evil.example");
    }

    @Test
    void own_host_names_are_extended_with_the_dns_search_domains() {
        var pod = "search default.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\n";
        assertThat(OwnHostNames.withDomains(Set.of("trijet-0.trijet"), pod))
                .contains("trijet-0.trijet", "trijet-0.trijet.default.svc.cluster.local");
        assertThat(OwnHostNames.withDomains(
                        Set.of("mq1"), "domain example.com.\n# search evil.example\noptions ndots:5"))
                .containsExactlyInAnyOrder("mq1", "mq1.example.com");
    }
}
