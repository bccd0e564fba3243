// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeUrlTest {
    private static Map<String, String> urls(Map<String, String> more) throws Exception {
        var settings = new HashMap<>(Map.of(
                "http-listen",
                "0.0.0.0:8071",
                "node",
                "mq1",
                "members",
                "mq1@localhost:10912",
                "broker-host",
                "127.0.0.1"));
        settings.putAll(more);
        return NodeUrl.ofMembers(ServerConfig.of(Configuration.load(null, Map.of(), settings), "c1"));
    }

    @Test
    void a_node_that_listens_everywhere_is_asked_by_the_name_in_its_certificate() throws Exception {
        assertThat(urls(Map.of())).containsExactly(Map.entry("mq1", "http://127.0.0.1:8071"));
        var secured = Map.of("http-tls", "true", "tls-certificate", "node.pem", "tls-key", "node-key.pem");
        assertThat(urls(secured)).containsExactly(Map.entry("mq1", "https://localhost:8071"));
    }
}
