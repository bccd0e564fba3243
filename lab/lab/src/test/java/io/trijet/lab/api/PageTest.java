// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.lab.http.LabRoutes;
import io.trijet.lab.http.LabServer;
import io.trijet.lab.http.TestServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The page over HTTP, as a browser and as curl ask for it.
final class PageTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private final AtomicInteger runs = new AtomicInteger();
    private int port;
    private LabServer server;

    @BeforeEach
    void start() throws Exception {
        port = TestServer.freePort();
        server = TestServer.start(port, new Page("http://localhost:" + port), this::someRoutes);
    }

    private void someRoutes(LabRoutes routes) {
        routes.getToRun("/run", true, _ -> runs.incrementAndGet());
        LabRoutes.Action any = _ -> Map.of();
        routes.get("/v1/cluster", any);
        routes.get("/v1/nodes/{node}", any);
        routes.get("/v1/faults", any);
        routes.delete("/v1/faults", any);
        routes.post("/v1/nodes/{node}/stop", any);
        routes.post("/v1/nodes/{node}/start", any);
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    private HttpResponse<String> get(String path, String accept) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .header("Accept", accept)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void a_browser_gets_the_dashboard_page_with_no_store_and_a_content_security_policy() throws Exception {
        var page = get("/", "text/html,application/xhtml+xml,*/*;q=0.8");
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(header(page, "Content-Type")).isEqualTo("text/html; charset=utf-8");
        assertThat(header(page, "Cache-Control")).isEqualTo("no-store");
        assertThat(header(page, "Content-Security-Policy")).contains("default-src 'none'", "frame-ancestors 'none'");
        assertThat(page.body()).contains("<title>Trijet lab</title>").doesNotContain("<style", "<script>", "onclick");
    }

    @Test
    void assets_are_served_with_their_content_type_and_cached_as_immutable() throws Exception {
        var page = get("/", "text/html").body();
        var names = Pattern.compile("/assets/[^\"]+\\.(js|css|svg)").matcher(page);
        int count = 0;
        while (names.find()) {
            var asset = get(names.group(), "*/*");
            assertThat(asset.statusCode()).as(names.group()).isEqualTo(200);
            assertThat(header(asset, "Content-Type"))
                    .startsWith(
                            switch (names.group(1)) {
                                case "js" -> "text/javascript";
                                case "css" -> "text/css";
                                case String other -> "image/" + other;
                            });
            assertThat(header(asset, "Cache-Control")).contains("immutable");
            assertThat(header(asset, "X-Content-Type-Options")).isEqualTo("nosniff");
            count++;
        }
        assertThat(count).isGreaterThanOrEqualTo(3);
    }

    @Test
    void curl_gets_a_plain_text_list_of_the_routes() throws Exception {
        var text = get("/", "*/*");
        var base = "http://localhost:" + port;
        assertThat(header(text, "Content-Type")).isEqualTo("text/plain; charset=utf-8");
        assertThat(text.body().lines())
                .contains(
                        base + "/challenge/level14/leaderStatus",
                        "GET    " + base + "/v1/cluster|faults",
                        "GET    " + base + "/v1/nodes/{node}",
                        "DELETE " + base + "/v1/faults",
                        "POST   " + base + "/v1/nodes/{node}/stop|start");
    }

    private HttpResponse<String> ask(String method, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void a_wrong_method_gets_405_with_the_allowed_methods() throws Exception {
        var answer = ask("GET", "/v1/nodes/n1/stop");
        assertThat(answer.statusCode()).isEqualTo(405);
        assertThat(header(answer, "Allow")).isEqualTo("POST");
        assertThat(answer.body()).contains("curl -X POST http://localhost:" + port + "/v1/nodes/n1/stop");
        assertThat(header(ask("PUT", "/v1/faults"), "Allow")).isEqualTo("GET, HEAD, DELETE");
        assertThat(ask("GET", "/v1/nothing").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/v1/cluster", "/v1/nodes/n1"})
    void a_head_request_gets_the_response_of_a_get_without_its_body(String path) throws Exception {
        var head = ask("HEAD", path);
        var get = ask("GET", path);
        assertThat(head.statusCode()).isEqualTo(get.statusCode());
        assertThat(header(head, "Content-Type")).isEqualTo(header(get, "Content-Type"));
        assertThat(header(head, "Content-Length"))
                .isEqualTo(Integer.toString(get.body().length()));
        assertThat(head.body()).isEmpty();
    }

    @Test
    void a_head_request_does_not_run_the_action() throws Exception {
        assertThat(ask("HEAD", "/run").statusCode()).isEqualTo(200);
        assertThat(runs).hasValue(0);
        assertThat(ask("GET", "/run").statusCode()).isEqualTo(200);
        assertThat(runs).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/assets/nothing.js",
                "/assets/..%2Findex.html",
                "/assets/sources.sha256",
                "/assets/..%2F..%2FPage.class",
                "/assets/.js"
            })
    void other_paths_return_404(String path) throws Exception {
        assertThat(get(path, "*/*").statusCode()).isEqualTo(404);
    }
}
