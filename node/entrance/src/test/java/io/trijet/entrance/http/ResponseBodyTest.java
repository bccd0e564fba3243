// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.helidon.webserver.WebServer;
import java.net.InetAddress;
import java.net.URI;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class ResponseBodyTest {
    @Test
    void single_bytes_arrive_in_order_across_pieces() throws Exception {
        var expected = new byte[150_000];
        new SplittableRandom(1).nextBytes(expected);
        ResponseBody.Source source = body -> {
            for (byte each : expected) body.write(each);
        };
        var server = WebServer.builder()
                .address(InetAddress.getLoopbackAddress())
                .port(0)
                .shutdownHook(false)
                .routing(routing -> routing.get(
                        "/", (_, response) -> ResponseBody.send(response, "application/octet-stream", source)))
                .build()
                .start();

        try (var body =
                URI.create("http://127.0.0.1:" + server.port() + "/").toURL().openStream()) {
            assertThat(body.readAllBytes()).isEqualTo(expected);
        } finally {
            server.stop();
        }
    }
}
