// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.trijet.api.ClusterAddress;
import io.trijet.config.ConfigException;
import io.trijet.offline.nodes.NodeHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which cluster a backup reads when the environment names one, and another runs on this machine.
final class BackupAddressesTest {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String url = "http://127.0.0.1:" + server.getAddress().getPort();

    BackupAddressesTest() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(String path, String json) {
        server.createContext(path, exchange -> {
            exchange.sendResponseHeaders(200, json.length());
            try (var body = exchange.getResponseBody()) {
                body.write(json.getBytes(UTF_8));
            }
        });
    }

    private static List<String> found(String variable, String value, String localNode) throws ConfigException {
        return new BackupAddresses(new NodeHttp.Access(List.of(), Map.of(variable, value)), List.of(localNode))
                .find(Optional.empty());
    }

    @Test
    void the_node_or_the_lab_of_the_environment_is_followed() throws Exception {
        assertThat(found("TRIJET_URL", url, "http://127.0.0.1:1")).containsExactly(url);

        answer("/v1/cluster", "{\"nodes\":[{\"node\":\"n0\",\"http\":\"127.0.0.1:7001\"}]}");
        assertThat(found("TRIJET_URL", url, "http://127.0.0.1:1")).containsExactly("http://127.0.0.1:7001");
    }

    @Test
    void name_servers_of_another_cluster_are_rejected() throws Exception {
        answer("/v1/node", "{\"node\":\"n0\",\"clusterId\":\"c1\",\"addresses\":{\"namesrv\":\"127.0.0.1:7076\"}}");
        assertThat(found("NAMESRV_ADDR", "localhost:7076", url)).containsExactly(url);
        assertThatThrownBy(() -> found("NAMESRV_ADDR", "127.0.0.1:7077", url))
                .hasMessageContaining("specify the nodes to back up with --url");
    }

    @Test
    void the_cluster_option_overrides_the_environment_or_is_rejected() throws Exception {
        var addresses = new BackupAddresses(
                new NodeHttp.Access(List.of(), Map.of("TRIJET_URL", "http://127.0.0.1:1")), List.of());
        assertThat(addresses.of(ClusterAddress.parse(url))).containsExactly(url);
        assertThatThrownBy(() -> addresses.of(ClusterAddress.parse("127.0.0.1:7076")))
                .hasMessageContaining("use --cluster http://");
    }
}
