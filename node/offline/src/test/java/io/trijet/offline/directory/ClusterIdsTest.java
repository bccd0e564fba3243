// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.protocol.access.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The id of a cluster that runs, as `trijet format` finds it. The other member answers as a node with
/// `authentication = enforcing` does.
class ClusterIdsTest {
    private static final Credentials USER = new Credentials("admin", "secret-of-admin");

    private HttpServer member;

    @BeforeEach
    void start() throws IOException {
        member = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        member.createContext("/v1/node", exchange -> {
            boolean isKnown = USER.basic().equals(exchange.getRequestHeaders().getFirst("Authorization"));
            var page = isKnown
                    ? "{\"node\":\"n1\",\"cluster\":\"orders\",\"clusterId\":\"c1\"}"
                    : "{\"detail\":\"this needs a user\",\"tokenFile\":\"/nowhere/http-token\"}";
            exchange.sendResponseHeaders(isKnown ? 200 : 401, page.length());
            try (var body = exchange.getResponseBody()) {
                body.write(page.getBytes(UTF_8));
            }
        });
        member.start();
    }

    @AfterEach
    void stop() {
        member.stop(0);
    }

    private ServerConfig joining() throws Exception {
        var flags = Map.of(
                "node", "n0",
                "cluster", "orders",
                "mode", "raft",
                "members", "n0@127.0.0.1:21001,n1@127.0.0.1:21002",
                "http-listen", "127.0.0.1:" + member.getAddress().getPort());
        return ServerConfig.of(Configuration.load(null, Map.of(), flags), "derived");
    }

    @Test
    void a_cluster_that_reports_its_id_only_to_users_reports_it_to_the_one_in_the_environment() throws Exception {
        var environment = Map.of("TRIJET_ACCESS_KEY", USER.user(), "TRIJET_SECRET_KEY", USER.secret());
        assertThat(ClusterIds.running(joining(), environment)).contains("c1");
        assertThat(ClusterIds.running(joining(), Map.of())).isEmpty();
    }
}
