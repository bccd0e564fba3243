// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.trijet.api.answer.DeletionPreview;
import io.trijet.api.answer.DeletionPreview.Count;
import io.trijet.api.answer.DeletionPreview.Shortened;
import io.trijet.tools.exit.Failure;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SettingsWarningsTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b");

    private static DeletionPreview shorter(Count... counts) {
        return new DeletionPreview(
                List.of(new Shortened("retention", "30d", "1h")), NAMES, List.of(counts), Optional.empty());
    }

    @Test
    void each_broker_name_is_counted_once() {
        var first = shorter(new Count("broker-a", 1000));
        var second = shorter(new Count("broker-a", 1000), new Count("broker-b", 200));

        assertThat(SettingsWarnings.of(List.of(first, second)))
                .containsExactly("retention changes from 30d to 1h: 1,200 messages are deleted now, permanently");
    }

    @Test
    void a_count_that_no_node_returned_is_unknown_and_not_zero() {
        assertThat(SettingsWarnings.of(List.of(shorter(new Count("broker-a", 5)))))
                .singleElement()
                .asString()
                .endsWith("an unknown number on broker-b");
        assertThat(SettingsWarnings.of(List.of())).singleElement().asString().startsWith("no node could determine");
    }

    @Test
    void a_wrong_value_is_rejected_before_any_warning() {
        assertThatThrownBy(() -> previewAt(400, "retention needs a unit"))
                .isInstanceOf(Failure.class)
                .hasMessage("retention needs a unit");
    }

    @Test
    void a_node_of_an_earlier_version_has_no_preview() throws Exception {
        assertThat(previewAt(404, "no such page")).isEmpty();
    }

    private static Optional<DeletionPreview> previewAt(int status, String detail) throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var body = ("{\"detail\":\"" + detail + "\"}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            var url = "http://127.0.0.1:" + server.getAddress().getPort();
            return SettingsWarnings.preview(url, Map.of("set", Map.of("retention", "48")));
        } finally {
            server.stop(0);
        }
    }

    @Test
    void a_change_that_shortens_nothing_has_no_warning() {
        assertThat(SettingsWarnings.of(List.of(new DeletionPreview(List.of(), NAMES, List.of(), Optional.empty()))))
                .isEmpty();
    }
}
